namespace EtcdHa;

/// <summary>The health of one endpoint, as <c>etcdctl endpoint health</c> and <c>endpoint status</c> judge it.</summary>
public sealed record EtcdEndpointHealth
{
    /// <summary>The client URL, such as <c>https://10.0.0.6:2379</c>.</summary>
    public required string Endpoint { get; init; }

    /// <summary>The topology, when the endpoint was asked for by one.</summary>
    public EtcdTopology? Topology { get; init; }

    /// <summary>The member, when the endpoint was asked for by a topology.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The SSH target the endpoint was dialled from, <c>user@host[:port]</c>; null: the workstation.</summary>
    public string? From { get; init; }

    /// <summary>True: a linearizable read succeeded and no alarm is raised. A learner has no vote and answers no such read: it is healthy
    /// when it answers from its own data and follows a leader.</summary>
    public required bool Healthy { get; init; }

    /// <summary>True: a linearizable read succeeded, so that the member has the quorum behind it, whatever alarm there is. False: it
    /// answered, and the read failed, or it is a learner. Null: it did not answer.</summary>
    public bool? HasQuorum { get; init; }

    /// <summary>Time the linearizable read took, or until it failed.</summary>
    public required TimeSpan Took { get; init; }

    /// <summary>Why it is not healthy; empty when it is.</summary>
    public string Error { get; init; } = "";

    /// <summary>etcd's version; null when it did not answer.</summary>
    public string? Version { get; init; }

    /// <summary>End of validity of the certificate the member served, UTC; null when no connection came about.</summary>
    public DateTimeOffset? CertificateNotAfter { get; init; }

    /// <summary>The member's ID in lower-case hex without padding, as etcdctl prints it; null when it did not answer.</summary>
    public string? MemberId { get; init; }

    /// <summary>The cluster's ID in lower-case hex without padding; null when it did not answer.</summary>
    public string? ClusterId { get; init; }

    /// <summary>True when this member leads.</summary>
    public bool? IsLeader { get; init; }

    /// <summary>True when this member is a learner.</summary>
    public bool? IsLearner { get; init; }

    /// <summary>What it is in its cluster: <c>leader</c>, <c>follower</c>, or <c>learner, index 90 of 120</c>, with how far it has come;
    /// null when it did not answer.</summary>
    public string? Role => (IsLearner, IsLeader) switch
    {
        (true, _) => $"learner, index {RaftIndex}" + (ClusterRaftIndex is { } target ? $" of {target}" : ""),
        (_, true) => "leader",
        (_, false) => "follower",
        _ => null,
    };

    /// <summary>The leader's member ID in hex; null when there is none or it did not answer.</summary>
    public string? LeaderId { get; init; }

    /// <summary>Raft term.</summary>
    public ulong? RaftTerm { get; init; }

    /// <summary>Raft index.</summary>
    public ulong? RaftIndex { get; init; }

    /// <summary>The highest raft index that a member of its cluster told in the same check; null when none was asked with it.</summary>
    public ulong? ClusterRaftIndex { get; init; }

    /// <summary>Raft applied index (etcd 3.4 and newer).</summary>
    public ulong? RaftAppliedIndex { get; init; }

    /// <summary>Size of the database file in bytes.</summary>
    public long? DbSize { get; init; }

    /// <summary>Bytes of the database file that hold data; what defragmentation would leave. Null: not told (etcd 3.3 and older).</summary>
    public long? DbSizeInUse { get; init; }

    /// <summary>The quota of the database file in bytes; null: not told (etcd 3.5 and older).</summary>
    public long? DbSizeQuota { get; init; }

    /// <summary>Version of the storage's schema, such as <c>3.6.0</c>; null: not told (etcd 3.5 and older).</summary>
    public string? StorageVersion { get; init; }

    /// <summary>The version that the cluster is going back to, such as <c>3.5.0</c>, while etcd's own downgrade is enabled; null: it is
    /// not, or etcd is 3.5 or older.</summary>
    public string? DowngradeTarget { get; init; }

    /// <summary>Active alarms, such as <c>NOSPACE</c>; an alarm of one member makes every endpoint unhealthy.</summary>
    public IReadOnlyList<string> Alarms { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Why the cluster that answers is not the one the topology founds, as its IDs say; empty when it is, or when that cannot be
    /// told. It does not make the endpoint unhealthy.</summary>
    public string Warning { get; init; } = "";

    /// <summary>Endpoint, and why it is not healthy.</summary>
    public override string ToString() => $"{Endpoint}: {(Healthy ? "healthy" : Error)}";
}
