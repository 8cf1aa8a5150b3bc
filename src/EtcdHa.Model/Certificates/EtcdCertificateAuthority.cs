using System.Diagnostics.CodeAnalysis;

namespace EtcdHa;

/// <summary>The etcd CA in the staging folder: <c>&lt;staging&gt;/pki/etcd/ca.crt</c> and <c>ca.key</c>.</summary>
public sealed record EtcdCertificateAuthority : EtcdCertificate
{
    /// <summary>Creates the CA object from its certificate and staging folder.</summary>
    [SetsRequiredMembers]
    public EtcdCertificateAuthority(EtcdCertificate certificate, string stagingPath)
        : base(certificate) => StagingPath = stagingPath;

    /// <summary>The absolute path of the staging folder.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The topology that the CA was created for; null if none was given.</summary>
    public EtcdTopology? Topology { get; init; }

    /// <summary>Whether the CA key is on the workstation. False for an external CA.</summary>
    public bool HasKey => KeyPath is not null;
}
