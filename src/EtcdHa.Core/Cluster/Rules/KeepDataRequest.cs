using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>The operator's answer to a break or to emptied data: the cluster goes on with its present data.</summary>
/// <param name="Backups">Backups that may be the only evidence of the break.</param>
/// <param name="Snapshots">The same for snapshots from other tools.</param>
internal sealed record KeepDataRequest(
    IReadOnlyList<EtcdMember> Targets, IReadOnlyList<EtcdBackup> Backups, IReadOnlyList<SavedSnapshot> Snapshots)
    : ChangeRequest(ClusterOperation.Operate, Targets)
{
    public override FactParts Needs => FactParts.Quorum | FactParts.Comparison | FactParts.UidKeys | FactParts.Kubernetes;

    public TimelineBreak? BreakIn(ClusterFacts facts) => facts.WithFiles(Backups, Snapshots).Data.Break;

    /// <inheritdoc cref="KubernetesUse.WithoutKubeadmSince"/>
    public static DateTimeOffset? EmptiedAt(ClusterFacts facts) => facts.Kubernetes switch
    {
        KubernetesUse use => use.WithoutKubeadmSince,
        NotRequested or Failed => null,
    };

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        EtcdTopology topology = facts.Topology;
        if ((NoQuorumRefusal(facts) ?? facts.HostRefusal(Targets, NextStartRule.NotMounted)) is { } refusal)
        {
            return refusal;
        }

        if (facts.Members.FirstOrDefault(host => !facts.IsHealthy(host.Member)) is { } down)
        {
            return new EtcdClusterException(EtcdError.DataLossMemberDown, down.Member) { Subject = down.Member };
        }

        // With the UID key, the majority would win against the other side without a further question.
        if (facts.Data.DisputedSides.Count > 0)
        {
            return new EtcdClusterException(EtcdError.DataInconsistent, topology, DataComparison.Describe(facts.Data.DisputedSides))
            {
                Subject = topology,
            };
        }

        if (UnreadRefusal(facts) is { } unread)
        {
            return unread;
        }

        // The command does not inspect the control plane hosts, so it accepts all data that they could show to be emptied.
        return BreakIn(facts) is null && EmptiedAt(facts) is null
            ? new EtcdClusterException(EtcdError.DataLossNotFound, topology) { Subject = topology }
            : null;
    }

    public override string? WhyNotReady(ClusterFacts facts) => MissingTargets(facts);

    // Without the keys, a break would go unrecorded. Without Kubernetes' objects, only a break could show a loss.
    private EtcdClusterException? UnreadRefusal(ClusterFacts facts)
    {
        if (facts.UidKeys is Failed keys)
        {
            return LostDataRule.NotRead(facts.Topology, keys.Reason);
        }

        return facts.Kubernetes is Failed objects && BreakIn(facts) is null ? LostDataRule.NotRead(facts.Topology, objects.Reason) : null;
    }
}
