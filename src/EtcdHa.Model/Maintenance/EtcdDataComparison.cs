namespace EtcdHa;

/// <summary>A member's data beside that of the others: the hash of all keys at one revision.</summary>
public sealed record EtcdDataComparison
{
    /// <summary>The topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The member; null for one that the topology does not have.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>Its name by the cluster's own list.</summary>
    public required string Name { get; init; }

    /// <summary>How its data stands beside the others'.</summary>
    public required EtcdDataState State { get; init; }

    /// <summary>The hash, as <c>etcdctl endpoint hashkv</c> prints it; null when it was not told.</summary>
    public uint? Hash { get; init; }

    /// <summary>The revision that was hashed, the same for all.</summary>
    public long? Revision { get; init; }

    /// <summary>The revision up to which the member has forgotten old values; hashes say something only where it is the same.</summary>
    public long? CompactRevision { get; init; }

    /// <summary>Why it could not be compared; else empty.</summary>
    public string Reason { get; init; } = "";

    /// <summary>What was found and what to do, in words.</summary>
    public string Finding => State switch
    {
        EtcdDataState.Same => "the same data",
        EtcdDataState.Differs => $"other data than most members: bring it back with Repair-EtcdMember -Member {Name}",
        EtcdDataState.Undecided => "the members' data differs, and no majority tells whose is right: nobody can tell. Restart none",
        _ => $"not compared: {Reason}",
    };

    /// <summary>Member and state.</summary>
    public override string ToString() => $"{Name}: {State}";
}
