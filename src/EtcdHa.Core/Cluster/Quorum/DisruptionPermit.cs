using System.Text;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// A request to restart or otherwise interrupt one member, and the quorum guard's permission for it. The caller creates the record, and the
/// guard returns a copy that says when and why it allowed the change.
/// </summary>
/// <param name="Before">The state of the member's host before the disruption.</param>
internal sealed record DisruptionPermit(EtcdMember Member, HostEtcd Before, StepChange Change)
{
    /// <summary>The state of the cluster when the disruption was allowed.</summary>
    public ClusterView? View { get; init; }

    /// <summary>
    /// The timestamp at which the quorum guard allowed the restart or stop. If etcd then fails to start, the error quotes only log lines
    /// that were written after this time.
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
