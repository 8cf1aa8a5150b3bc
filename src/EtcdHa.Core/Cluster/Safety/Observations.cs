using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>The API server's etcd certificates on one control plane host, and what interrupted commands have left there.</summary>
/// <param name="Host">The host, as the topology lists it.</param>
/// <param name="Failure">Why the host could not be checked. Null if it was checked.</param>
internal sealed record ControlPlaneCheck(string Host, IReadOnlyList<EtcdCertificateStatus> Certificates, string? Failure = null)
{
    /// <summary>The groups of components that a command has stopped, and has not started again.</summary>
    public IReadOnlyList<StoppedControlPlane> Stopped { get; init; } = [];

    public ObjectRestoreRecord? ObjectRestore { get; init; }
}

/// <summary>The etcd section of the kubeadm-config ConfigMap.</summary>
/// <param name="OutdatedEndpoints">Empty for stacked etcd; null if the endpoints are up to date or unknown.</param>
/// <param name="Failure">Why the ConfigMap could not be read. Null if it was read.</param>
internal sealed record KubeadmConfigCheck(IReadOnlyList<string>? OutdatedEndpoints, string? Failure = null);

/// <summary>Whether at least one of two members can reach the other on the peer port.</summary>
/// <param name="IsConnected">Null if the connection could not be tested.</param>
internal sealed record PeerLink(EtcdMember One, EtcdMember Other, bool? IsConnected);

/// <summary>A snapshot on the workstation that a restore could use.</summary>
/// <param name="Backup">The backup that the snapshot is part of; null for a snapshot from another tool.</param>
internal sealed record SavedSnapshot(EtcdSnapshot Content, EtcdBackup? Backup = null)
{
    public ClusterIdentity Identity => ClusterIdentity.Of(Content, Backup);

    public KnownRevision Revision => KnownRevision.Of(Content, Backup);
}
