namespace EtcdHa;

/// <summary>The result of the integrity check of a snapshot file.</summary>
public enum EtcdSnapshotIntegrity
{
    /// <summary>
    /// The snapshot is intact: its SHA-256 checksum matches the data that etcd wrote, and its database structure is valid.
    /// </summary>
    Verified,

    /// <summary>
    /// The snapshot's database structure is valid, but the stored data cannot be verified, because the file has no SHA-256 checksum. This
    /// is normal for a database file that was copied from an etcd data directory.
    /// </summary>
    NoChecksum,

    /// <summary>The file is a damaged or incomplete etcd snapshot, or is not an etcd snapshot at all.</summary>
    Invalid,
}
