namespace EtcdHa;

/// <summary>The result of comparing the hash of a snapshot's data with the data hashes that the running members report.</summary>
public enum EtcdSnapshotHashCheck
{
    /// <summary>No comparison was requested.</summary>
    NotChecked,

    /// <summary>More than half of the responding members report the same data hash as the snapshot.</summary>
    Match,

    /// <summary>
    /// At least half of the responding members report a different hash. The snapshot is from another cluster or from a corrupt member.
    /// </summary>
    Mismatch,

    /// <summary>The members have already compacted the snapshot's revision. This is not a problem with the snapshot.</summary>
    Compacted,

    /// <summary>No member responded.</summary>
    Unknown,
}
