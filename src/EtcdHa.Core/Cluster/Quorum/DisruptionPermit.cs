using System.Text;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>A disturbance of one member that the quorum guard was asked for.</summary>
/// <param name="Before">Its host before.</param>
internal sealed record DisruptionPermit(EtcdMember Member, HostEtcd Before, StepChange Change)
{
    /// <summary>The cluster when it was allowed.</summary>
    public ClusterView? View { get; init; }

    /// <summary>The timestamp at which it was allowed. Older lines of etcd's log do not explain a failure of this start.</summary>
    public long AllowedAt { get; init; }

    /// <summary>Why it was allowed.</summary>
    public EtcdQuorumReason Reason { get; init; }

    /// <summary>False if the cluster had no quorum: the member can then start, but it is healthy only when enough others run.</summary>
    public bool CanServe => Reason is not (EtcdQuorumReason.QuorumIsLost or EtcdQuorumReason.NothingRuns);

    /// <summary>True when etcd starts with the manifest that its host already has.</summary>
    public bool KeepsManifest => Change.Step is FileStep { Effect: StepEffect.RestartsEtcd } file
        && Encoding.UTF8.GetString(file.Content.Span) == (Before.Manifest ?? Before.Stopped);

    /// <summary>True when the kubelet ends etcd and starts another one.</summary>
    public bool RestartsEtcd => Change.Step.Effect == StepEffect.RestartsEtcd
        && !(Change is { HasOtherBytes: true, Step: FileStep file } && Before.Manifest is { } old
            && ManifestDifference.IsSamePod(old, Encoding.UTF8.GetString(file.Content.Span)));
}
