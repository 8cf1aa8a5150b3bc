namespace EtcdHa;

/// <summary>The result of comparing the hash of one member's keys with the other members' hashes at the same revision.</summary>
public sealed record EtcdDataComparison : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The member whose data was compared; null if the member is in etcd's member list but not in the topology.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The member's name in etcd's member list.</summary>
    public required string Name { get; init; }

    /// <summary>The result of the comparison.</summary>
    public required EtcdDataState State { get; init; }

    /// <summary>
    /// The hash of the member's keys, as <c>etcdctl endpoint hashkv</c> prints it; null if the member did not report a hash.
    /// </summary>
    public uint? Hash { get; init; }

    /// <summary>The revision at which the keys of all members were hashed.</summary>
    public long? Revision { get; init; }

    /// <summary>The revision up to which the member has compacted. Two hashes are comparable only if this revision is the same.</summary>
    public long? CompactRevision { get; init; }

    /// <summary>Why the data could not be compared; empty if it was compared.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Whether the member still lacked another member's revision or compaction after a linearizable read.</summary>
    internal bool IsBehind { get; init; }

    /// <summary>The result as text.</summary>
    public string Finding => State switch
    {
        EtcdDataState.Consistent => "the data matches",
        EtcdDataState.Inconsistent => "the member's data differs from the majority",
        EtcdDataState.NoMajority => "the members' data differs, and no majority of members has the same data. Do not restart any member",
        _ => $"not compared: {Reason}",
    };

    /// <summary>Returns the member name and the state.</summary>
    public override string ToString() => $"{Name}: {State}";
}
