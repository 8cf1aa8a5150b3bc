using System.Text;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// A request to the quorum guard for permission to restart or otherwise interrupt one member. If the guard gives permission, it returns a
/// copy of this record that also says when and why the interruption was allowed.
/// </summary>
/// <param name="Before">The state of the member's host before the member is interrupted.</param>
internal sealed record DisruptionPermit(EtcdMember Member, HostEtcd Before, StepChange Change)
{
    /// <summary>The state of the cluster at the time when the quorum guard allowed the member to be interrupted.</summary>
    public ClusterView? View { get; init; }

    /// <summary>
    /// The timestamp at which the quorum guard allowed the restart or stop. If etcd then fails to start, the error quotes only log lines
    /// that were written after this time.
    /// </summary>
    public long AllowedAt { get; init; }

    /// <summary>The reason why the quorum guard allowed the member to be interrupted.</summary>
    public EtcdQuorumReason Reason { get; init; }

    /// <summary>
    /// Whether the member can be expected to become healthy after it is started. False if the cluster has no quorum before the member is
    /// started. In that case, the member stays unhealthy until enough other members are running.
    /// </summary>
    public bool CanBecomeHealthy => Reason is not (EtcdQuorumReason.QuorumAlreadyLost or EtcdQuorumReason.ClusterNotRunning);

    /// <summary>
    /// Whether the member will be started with the same manifest that its host already has, rather than with a changed manifest.
    /// </summary>
    public bool KeepsManifest => Change.Step is FileStep { Effect: StepEffect.RestartsEtcd } file
        && Encoding.UTF8.GetString(file.Content.Span) == (Before.Manifest ?? Before.Stopped);

    /// <summary>Whether the planned change to the member's host makes the kubelet restart etcd.</summary>
    public bool RestartsEtcd => Change.Step.Effect == StepEffect.RestartsEtcd
        && !(Change is { ChangesContent: true, Step: FileStep file } && Before.Manifest is { } old
            && ManifestDifference.IsSamePod(old, Encoding.UTF8.GetString(file.Content.Span)));
}
