using System.Diagnostics.CodeAnalysis;

namespace EtcdHa;

/// <summary>
/// An imported certificate of a member, signed by an external CA. Import-EtcdCertificate returns this type until the member has all four
/// certificates, and then an <see cref="EtcdCertificateSet"/>.
/// </summary>
public sealed record EtcdMemberCertificate : EtcdCertificate
{
    /// <summary>Creates a copy of a certificate's properties, and adds the member that the certificate belongs to.</summary>
    [SetsRequiredMembers]
    public EtcdMemberCertificate(EtcdCertificate certificate, EtcdTopology topology, EtcdMember member, string stagingPath)
        : base(certificate)
    {
        Topology = topology;
        Member = member;
        StagingPath = stagingPath;
    }

    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The member that the certificate belongs to.</summary>
    public required EtcdMember Member { get; init; }

    /// <summary>The absolute path of the staging folder.</summary>
    public required string StagingPath { get; init; }

    /// <summary>Returns the member name followed by the certificate's name, such as <c>infra0 etcd/server</c>.</summary>
    public override string ToString() => $"{Member.Name} {Name}";
}
