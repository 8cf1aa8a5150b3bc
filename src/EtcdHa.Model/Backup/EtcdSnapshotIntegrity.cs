namespace EtcdHa;

/// <summary>The result of the integrity check of a snapshot file.</summary>
public enum EtcdSnapshotIntegrity
{
    /// <summary>The SHA-256 checksum confirms the data that etcd wrote, and the database structure is valid.</summary>
    Verified,

    /// <summary>
    /// The database structure is valid, but the file has no SHA-256 checksum, so the values cannot be verified. This is normal for a file
    /// copied from a data directory.
    /// </summary>
    NoChecksum,

    /// <summary>The file is damaged, incomplete, or not a snapshot.</summary>
    Invalid,
}
