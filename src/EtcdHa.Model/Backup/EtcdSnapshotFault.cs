namespace EtcdHa;

/// <summary>The kinds of problem that a snapshot file can have, in order of increasing severity.</summary>
public enum EtcdSnapshotFault
{
    /// <summary>
    /// The snapshot's data is intact, but its SHA-256 checksum no longer matches. The cause is a tool, such as <c>etcdutl hashkv</c>, that
    /// opened the snapshot file for writing after the snapshot was saved. <c>etcdutl snapshot restore</c> accepts the file only with
    /// <c>--skip-hash-check</c>.
    /// </summary>
    ChecksumOutdated,

    /// <summary>The snapshot file does not end with a SHA-256 checksum.</summary>
    ChecksumMissing,

    /// <summary>The SHA-256 checksum at the end of the snapshot file does not match the file's contents.</summary>
    ChecksumMismatch,

    /// <summary>The file does not start with a valid meta page of bbolt, etcd's storage format.</summary>
    NotDatabase,

    /// <summary>The snapshot file is incomplete: it is shorter than the size that its database declares.</summary>
    Truncated,

    /// <summary>The snapshot's bbolt database refers to a page that does not exist.</summary>
    PageOutOfRange,

    /// <summary>The snapshot's bbolt database refers to the same page twice.</summary>
    PageUsedTwice,

    /// <summary>A page of the snapshot's bbolt database is neither in use nor listed as free.</summary>
    PageUnreachable,

    /// <summary>A database page has the wrong ID or type, or declares more content than fits into it.</summary>
    PageMalformed,

    /// <summary>The keys in the snapshot's database are out of order, so lookups would miss some of them.</summary>
    KeysUnordered,

    /// <summary>The snapshot file is a bbolt database, but it was not written by etcd.</summary>
    NotEtcd,

    /// <summary>A record that etcd stored in the snapshot's database cannot be decoded.</summary>
    RecordMalformed,

    /// <summary>The snapshot file is compressed, and the compressed data is damaged or incomplete.</summary>
    ArchiveDamaged,
}
