namespace EtcdHa;

/// <summary>The result of comparing the hash of a snapshot's data with the data hashes that the running members report.</summary>
public enum EtcdSnapshotHashCheck
{
    /// <summary>The snapshot was not compared with the cluster, because no comparison was requested.</summary>
    NotChecked,

    /// <summary>
    /// The snapshot matches the cluster: more than half of the responding members report the same data hash as the snapshot.
    /// </summary>
    Match,

    /// <summary>
    /// At least half of the members that responded report a data hash that differs from the snapshot's hash. The snapshot is from another
    /// cluster or from a corrupt member.
    /// </summary>
    Mismatch,

    /// <summary>
    /// The snapshot could not be compared with the cluster, because the members have already compacted the snapshot's revision. This does
    /// not indicate a problem with the snapshot.
    /// </summary>
    Compacted,

    /// <summary>The snapshot could not be compared with the cluster, because no member responded.</summary>
    Unknown,
}
