namespace EtcdHa;

/// <summary>A member by the cluster's own list and by its host: how it is, and what mends it.</summary>
public sealed record EtcdMemberStatus
{
    /// <summary>The topology that was asked for.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The topology's member it is; null: the topology does not have it.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>Its name; its ID where the topology does not have it and it has never started.</summary>
    public required string Name { get; init; }

    /// <summary>Its ID in lower-case hex; null when the cluster does not have it, or nobody told.</summary>
    public string? MemberId { get; init; }

    /// <summary>Where its peers reach it, by the cluster's list.</summary>
    public IReadOnlyList<string> PeerUrls { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>How it is.</summary>
    public required EtcdMemberState State { get; init; }

    /// <summary>What it is to the cluster; null when the cluster does not have it, or nobody told.</summary>
    public EtcdMemberRole? Role { get; init; }

    /// <summary>How many entries it is behind the leader; null when it did not answer.</summary>
    public ulong? Lag { get; init; }

    /// <summary>etcd's version; null when it did not answer.</summary>
    public string? Version { get; init; }

    /// <summary>The SSH target of its host; null: the topology does not have it.</summary>
    public string? HostName { get; init; }

    /// <summary>What the kubelet makes of it on its host.</summary>
    public EtcdContainerState Container { get; init; }

    /// <summary>The ID of the container it runs in; empty when none runs, or its runtime does not name it.</summary>
    public string ContainerId { get; init; } = "";

    /// <summary>Whose data its host has, by the IDs of the cluster that runs; null when the host could not be looked at.</summary>
    public EtcdDataOwner? Data { get; init; }

    /// <summary>Why it is so, in words; empty when it serves and can restart safely.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The cmdlet that fixes it; empty when it serves and can restart safely.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>Name and state.</summary>
    public override string ToString() => $"{Name}: {State}";
}
