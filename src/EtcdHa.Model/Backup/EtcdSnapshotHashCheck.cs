namespace EtcdHa;

/// <summary>The result of comparing a snapshot's data hash with the members of a running cluster.</summary>
public enum EtcdSnapshotHashCheck
{
    /// <summary>The comparison was not requested.</summary>
    NotChecked,

    /// <summary>More than half of the members that responded have the same hash as the snapshot.</summary>
    Match,

    /// <summary>
    /// At least half of the members that responded have a different hash. The snapshot is from another cluster or from a corrupt member.
    /// </summary>
    Mismatch,

    /// <summary>The members have already compacted the revision to compare. This does not indicate a problem with the snapshot.</summary>
    Compacted,

    /// <summary>No member responded.</summary>
    Unknown,
}
