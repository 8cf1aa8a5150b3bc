namespace EtcdHa;

/// <summary>The result of the integrity check of a snapshot file.</summary>
public enum EtcdSnapshotIntegrity
{
    /// <summary>The SHA-256 checksum matches the data that etcd wrote, and the database structure is valid.</summary>
    Verified,

    /// <summary>
    /// The database structure is valid, but the file has no checksum to verify the data with. This is normal for a file that was copied
    /// from a data directory.
    /// </summary>
    NoChecksum,

    /// <summary>The file is a damaged or incomplete etcd snapshot, or is not an etcd snapshot at all.</summary>
    Invalid,

    /// <summary>The file is exactly what <c>Repair-EtcdDatabase</c> wrote. Its data is from a damaged database, and may be wrong.</summary>
    Salvaged,

    /// <summary>The file belongs to a backup whose description cannot be read. <c>Test-EtcdSnapshot</c> verifies the file.</summary>
    Unknown,
}
