using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>A restore or a rollback. Whether it resumes an earlier one depends on the snapshot, which only the procedure reads.</summary>
/// <param name="Targets">The members that are not named as lost.</param>
internal sealed record RestoreDataRequest(IReadOnlyList<EtcdMember> Targets) : ChangeRequest(ClusterOperation.Restore, Targets)
{
    /// <summary>The name of the member that is restored as a cluster of one; null if all members are restored.</summary>
    public string? OnlyMember { get; init; }

    /// <summary>The name of the member whose data is restored; null for a snapshot.</summary>
    public string? Survivor { get; init; }

    /// <summary>Null for a survivor, or if the operator has yet to choose the snapshot.</summary>
    public string? SnapshotPath { get; init; }

    /// <summary>Whether a member gets a new host.</summary>
    public bool ChangesHosts { get; init; }

    public override ChangeScope Scope => ChangesHosts ? ChangeScope.Installation : ChangeScope.Pod;

    public EtcdMember[] RestoredMembers(EtcdTopology topology)
        => [.. topology.Members.Where(m => OnlyMember is null || m.Name == OnlyMember)];

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        EtcdMember[] restored = RestoredMembers(facts.Topology);
        return facts.HostRefusal(restored, NextStartRule.WithNewManifest) ?? NodeRefusal(facts, restored.Where(IsTarget));
    }

    public override bool IsReady(ClusterFacts facts)
    {
        bool hasHosts = OnlyMember is null ? facts.CanLock : Targets.Any(m => m.Name == OnlyMember);
        bool hasQuorum = facts.RespondingClusterId is not null;
        return facts.Staged.Ca is not null && hasHosts
            && (RollsBack || RestoreRule.Refusal(facts.Topology, hasQuorum, RestoreRule.Intact(facts)) is null);
    }
}

/// <summary>A new UID for a cluster that has lost data.</summary>
/// <param name="Backups">Backups that may be the only evidence of the loss.</param>
internal sealed record AcceptDataLossRequest(IReadOnlyList<EtcdMember> Targets, IReadOnlyList<EtcdBackup> Backups)
    : ChangeRequest(ClusterOperation.Operate, Targets)
{
    public override FactParts Needs => FactParts.Quorum | FactParts.UidKeys;

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        EtcdTopology topology = facts.Topology;
        if (facts.View.Endpoint is null || facts.Quorum.ClusterId != facts.ClusterId)
        {
            return facts.EtcdFailure
                ?? new EtcdClusterException(EtcdError.MemberListUnavailable, topology, "the cluster has no quorum") { Subject = topology };
        }

        if (facts.Members.FirstOrDefault(host => !facts.IsHealthy(host.Member)) is { } down)
        {
            return new EtcdClusterException(EtcdError.DataLossMemberDown, down.Member) { Subject = down.Member };
        }

        return facts.RecordedHistory.With(Backups).LossOf(facts.ClusterId, facts.UidKeys) is null
            ? new EtcdClusterException(EtcdError.DataLossNotFound, topology) { Subject = topology }
            : null;
    }

    public override bool IsReady(ClusterFacts facts) => Targets.All(facts.CanChange);
}
