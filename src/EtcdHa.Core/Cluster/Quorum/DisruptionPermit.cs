using System.Text;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A request to the quorum guard to disrupt one member, and the guard's permission.</summary>
/// <param name="Before">The state of the member's host before the disruption.</param>
internal sealed record DisruptionPermit(EtcdMember Member, HostEtcd Before, StepChange Change)
{
    /// <summary>The state of the cluster when the disruption was allowed.</summary>
    public ClusterView? View { get; init; }

    /// <summary>
    /// The timestamp at which the disruption was allowed. Older lines of etcd's log do not explain a failure of this start.
    /// </summary>
    public long AllowedAt { get; init; }

    /// <summary>The reason why the disruption was allowed.</summary>
    public EtcdQuorumReason Reason { get; init; }

    /// <summary>
    /// Whether the member can become healthy. False if the cluster had no quorum: the member can then start, but it is healthy only when
    /// enough other members run.
    /// </summary>
    public bool CanBecomeHealthy => Reason is not (EtcdQuorumReason.QuorumAlreadyLost or EtcdQuorumReason.ClusterNotRunning);

    /// <summary>Whether etcd starts with the manifest that its host already has.</summary>
    public bool KeepsManifest => Change.Step is FileStep { Effect: StepEffect.RestartsEtcd } file
        && Encoding.UTF8.GetString(file.Content.Span) == (Before.Manifest ?? Before.Stopped);

    /// <summary>Whether the change makes the kubelet stop etcd and start a new process.</summary>
    public bool RestartsEtcd => Change.Step.Effect == StepEffect.RestartsEtcd
        && !(Change is { ChangesContent: true, Step: FileStep file } && Before.Manifest is { } old
            && ManifestDifference.IsSamePod(old, Encoding.UTF8.GetString(file.Content.Span)));
}
