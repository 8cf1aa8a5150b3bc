namespace EtcdHa;

/// <summary>What the members of a running cluster say of a snapshot's data.</summary>
public enum EtcdSnapshotProof
{
    /// <summary>They were not asked.</summary>
    NotAsked,

    /// <summary>The data is theirs: more than half of the members that answered have the same hash.</summary>
    Proven,

    /// <summary>Half of them or more have other data: it is another cluster's, or a member's that is corrupt.</summary>
    Different,

    /// <summary>They have compacted what it would be compared with, which says nothing against the snapshot.</summary>
    NoLongerPossible,

    /// <summary>No member answered.</summary>
    Unknown,
}
