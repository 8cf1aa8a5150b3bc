namespace EtcdHa;

/// <summary>A member of a running cluster, by the cluster's own list, and how it is.</summary>
public sealed record EtcdQuorumMember
{
    /// <summary>Its name; its ID where it has never started.</summary>
    public required string Name { get; init; }

    /// <summary>Member ID in lower-case hex; null when nobody told.</summary>
    public string? Id { get; init; }

    /// <summary>The topology's member it is; null: the topology does not have it.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>Where its peers reach it.</summary>
    public IReadOnlyList<string> PeerUrls { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>True while it does not vote.</summary>
    public bool IsLearner { get; init; }

    /// <summary>True when it leads.</summary>
    public bool IsLeader { get; init; }

    /// <summary>Whether it serves.</summary>
    public required EtcdMemberService Service { get; init; }

    /// <summary>Why it does not serve, or is unknown; empty when it serves.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The row of its health check; null when it could not be asked at all.</summary>
    public EtcdEndpointHealth? Health { get; init; }

    /// <summary>Name and state.</summary>
    public override string ToString() => $"{Name}: {Service}";
}
