using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// A restore or a rollback, with the operator's options. The data comes from <see cref="SnapshotPath"/> or from <see cref="Survivor"/>.
/// </summary>
/// <param name="Targets">The members that are not named as lost.</param>
internal sealed record RestoreRequest(IReadOnlyList<EtcdMember> Targets) : ChangeRequest(ClusterOperation.Restore, Targets)
{
    /// <summary>The cluster name that the operator typed to confirm the restore.</summary>
    public string ClusterName { get; init; } = "";

    /// <summary>The absolute path of the snapshot; null for a survivor, or if the operator has yet to choose the snapshot.</summary>
    public string? SnapshotPath { get; init; }

    /// <summary>The name of the member whose data is restored; null for a snapshot.</summary>
    public string? Survivor { get; init; }

    /// <summary>The names of members whose hosts are permanently lost.</summary>
    public IReadOnlyCollection<string> LostMembers { get; init; } = [];

    /// <summary>Whether the restore accepts a snapshot file that has no checksum.</summary>
    public bool SkipsHashCheck { get; init; }

    /// <summary>The UID or ID of the cluster that the data may come from, besides the restored cluster itself.</summary>
    public string? SourceCluster { get; init; }

    /// <summary>
    /// Whether the restore accepts an etcd that is too old for --bump-revision. Clients can then see the revision decrease.
    /// </summary>
    public bool MayKeepRevision { get; init; }

    /// <summary>Whether the restore accepts a snapshot that the API servers cannot decrypt completely.</summary>
    public bool MayLackEncryptionKeys { get; init; }

    /// <summary>The name of the one member of the restored cluster; null if all members are restored.</summary>
    public string? OnlyMember { get; init; }

    /// <summary>Whether the topology describes a copy of the <see cref="Original"/> cluster.</summary>
    public bool IsCopy { get; init; }

    /// <summary>The topology before the members got new addresses; null if the command changes no address.</summary>
    public EtcdTopology? Original { get; init; }

    /// <summary>The topology to write to its file before the restore, because the file does not exist yet; otherwise null.</summary>
    public EtcdTopology? NewFile { get; init; }

    /// <summary>The absolute path of the CA's private key, for a staging folder that lacks it; otherwise null.</summary>
    public string? CaKeyPath { get; init; }

    /// <summary>Whether a member gets a new host.</summary>
    public bool ChangesHosts => Original is not null;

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
