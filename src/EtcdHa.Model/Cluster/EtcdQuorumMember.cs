namespace EtcdHa;

/// <summary>An entry in the member list of a running cluster, with the member's health.</summary>
public sealed record EtcdQuorumMember : ICompactJson
{
    /// <summary>The member name, or the member ID if the member has never started.</summary>
    public required string Name { get; init; }

    /// <summary>The member ID in lower-case hex; null if no member reported it.</summary>
    public string? Id { get; init; }

    /// <summary>The matching member of the topology; null if the member is not in the topology.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The member's peer URLs.</summary>
    public IReadOnlyList<string> PeerUrls { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Whether the member has started at least once. Until then, etcd's member list has no name for the member.</summary>
    public bool HasStarted => Name != Id;

    /// <summary>Whether the member list has no client URL of the member. An initial member has a name before its first start.</summary>
    internal bool LacksClientUrl { get; init; }

    /// <summary>The name to show. For a member that has never started, this is its name in the topology, if it has one.</summary>
    public string DisplayName => HasStarted ? Name : Member?.Name ?? Name;

    /// <summary>Whether the member is a learner.</summary>
    public bool IsLearner { get; init; }

    /// <summary>Whether the member is the leader.</summary>
    public bool IsLeader { get; init; }

    /// <summary>Whether the member serves client requests.</summary>
    public required EtcdServingState ServingState { get; init; }

    /// <summary>Why the member is unhealthy or its health is unknown; empty if it is healthy.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The result of the member's health check; null if the member could not be queried.</summary>
    public EtcdEndpointHealth? Health { get; init; }

    /// <summary>Returns the member name and its health.</summary>
    public override string ToString() => $"{DisplayName}: {ServingState}";
}
