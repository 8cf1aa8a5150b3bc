using System.Diagnostics.CodeAnalysis;

namespace EtcdHa;

/// <summary>
/// A member's certificate that was signed by an external CA and then imported. Each member needs four certificates. Import-EtcdCertificate
/// returns this type while some of the four are still missing. Once the member has all four, the cmdlet returns an
/// <see cref="EtcdCertificateSet"/> instead.
/// </summary>
public sealed record EtcdMemberCertificate : EtcdCertificate
{
    /// <summary>Creates a copy of a certificate's properties, and adds the member that the certificate belongs to.</summary>
    [SetsRequiredMembers]
    public EtcdMemberCertificate(EtcdCertificate certificate, EtcdTopology topology, EtcdMember member, string stagingPath)
        : base(certificate) => (Topology, Member, StagingPath) = (topology, member, stagingPath);

    /// <summary>The topology of the cluster. If you pipe this object to another cmdlet, that cmdlet uses this topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>
    /// The member that the certificate belongs to. If you pipe this object to another cmdlet, that cmdlet acts on this member.
    /// </summary>
    public required EtcdMember Member { get; init; }

    /// <summary>
    /// The absolute path of the staging folder on the workstation. If you pipe this object to another cmdlet, the path binds to
    /// -StagingPath.
    /// </summary>
    public required string StagingPath { get; init; }

    /// <summary>Returns the member name followed by the certificate's name, such as <c>infra0 etcd/server</c>.</summary>
    public override string ToString() => $"{Member.Name} {Name}";
}
