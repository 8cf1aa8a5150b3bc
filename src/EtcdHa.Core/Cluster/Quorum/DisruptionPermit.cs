using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A request to disrupt one member. The quorum guard returns a copy that says when and why it allowed the disruption.</summary>
internal sealed record DisruptionPermit(EtcdMember Member, HostEtcd Before, ItemChange Change)
{
    /// <summary>The cluster's state when the disruption was allowed.</summary>
    public ClusterView? View { get; init; }

    /// <summary>A timestamp. If etcd fails to start, the error quotes only the log lines after it.</summary>
    public long AllowedAt { get; init; }

    public EtcdQuorumReason Reason { get; init; }

    /// <summary>False if the cluster has no quorum. The member then stays unhealthy until enough other members are running.</summary>
    public bool CanBecomeHealthy => Reason is not (EtcdQuorumReason.QuorumAlreadyLost or EtcdQuorumReason.ClusterNotRunning);

    public bool KeepsManifest => Change.Item is FileItem { Effect: ItemEffect.RestartsEtcd } file
        && Encoding.UTF8.GetString(file.Content.Span) == (Before.Manifest ?? Before.Stopped);

    public bool RestartsEtcd => Change.Item.Effect == ItemEffect.RestartsEtcd && !RewritesSamePod;

    private bool RewritesSamePod => Change is { ChangesContent: true, Item: FileItem file } && Before.Manifest is { } old
        && ManifestDifference.IsSamePod(old, Encoding.UTF8.GetString(file.Content.Span));
}
