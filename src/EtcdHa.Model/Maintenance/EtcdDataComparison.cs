namespace EtcdHa;

/// <summary>
/// The result of comparing one member's data with the other members' data. The comparison uses each member's hash of all its etcd keys at
/// the same revision.
/// </summary>
public sealed record EtcdDataComparison : ICompactJson
{
    /// <summary>The topology of the cluster whose members' data was compared.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The member whose data was compared; null if the member is in etcd's member list but not in the topology.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The member's name in etcd's member list.</summary>
    public required string Name { get; init; }

    /// <summary>The result of comparing this member's data with the data of the other members.</summary>
    public required EtcdDataState State { get; init; }

    /// <summary>
    /// The hash of the member's keys, as <c>etcdctl endpoint hashkv</c> prints it; null if the member did not report a hash.
    /// </summary>
    public uint? Hash { get; init; }

    /// <summary>The etcd revision at which the member's keys were hashed. All members are hashed at the same revision.</summary>
    public long? Revision { get; init; }

    /// <summary>
    /// The revision up to which the member has compacted its history. The data hashes of two members can be compared only if both members
    /// have compacted up to the same revision.
    /// </summary>
    public long? CompactRevision { get; init; }

    /// <summary>
    /// The reason why this member's data could not be compared with the other members' data; empty if the comparison was made.
    /// </summary>
    public string Reason { get; init; } = "";

    /// <summary>A text that says whether this member's data matches the data of the other members, and what to do if it does not.</summary>
    public string Finding => State switch
    {
        EtcdDataState.Consistent => "the data matches",
        EtcdDataState.Inconsistent => $"the member's data differs from the majority: run Repair-EtcdMember -Member {Name}",
        EtcdDataState.NoMajority => "the members' data differs, and no majority of members has the same data. Do not restart any member",
        _ => $"not compared: {Reason}",
    };

    /// <summary>Returns the member name and the result of comparing the member's data with the other members' data.</summary>
    public override string ToString() => $"{Name}: {State}";
}
