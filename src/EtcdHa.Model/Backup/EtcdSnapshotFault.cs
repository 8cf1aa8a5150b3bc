namespace EtcdHa;

/// <summary>The kinds of problem that a snapshot file can have, in order of increasing severity.</summary>
public enum EtcdSnapshotFault
{
    /// <summary>
    /// A tool such as <c>etcdutl hashkv</c> opened the file for writing after it was saved. The data is intact, but the SHA-256 checksum
    /// matches only the file as it was saved. <c>snapshot restore</c> rejects the file without <c>--skip-hash-check</c>.
    /// </summary>
    ChecksumOutdated,

    /// <summary>The file has no SHA-256 checksum at its end.</summary>
    ChecksumMissing,

    /// <summary>The SHA-256 checksum at the end of the file does not match the contents.</summary>
    ChecksumMismatch,

    /// <summary>The file is not a bbolt database: it does not start with a valid meta page.</summary>
    NotDatabase,

    /// <summary>The file is shorter than the database that it contains.</summary>
    Truncated,

    /// <summary>The database refers to a page that does not exist.</summary>
    PageOutOfRange,

    /// <summary>The snapshot's bbolt database refers to the same page twice.</summary>
    PageUsedTwice,

    /// <summary>A page is neither in use nor on the free list.</summary>
    PageUnreachable,

    /// <summary>A page is not the expected page or type, or its contents exceed its size.</summary>
    PageMalformed,

    /// <summary>The keys in the snapshot's database are out of order, so lookups would miss some of them.</summary>
    KeysUnordered,

    /// <summary>The file is a bbolt database, but not an etcd database.</summary>
    NotEtcd,

    /// <summary>An etcd record cannot be decoded.</summary>
    RecordMalformed,
}
