namespace EtcdHa;

/// <summary>What may be wrong with a snapshot file, the gravest last.</summary>
public enum EtcdSnapshotFault
{
    /// <summary>A tool has opened it for writing since it was saved, as <c>etcdutl hashkv</c> does. Its data is what etcd wrote, and the
    /// SHA-256 at its end that of the file then. <c>snapshot restore</c> refuses it without <c>--skip-hash-check</c>.</summary>
    SealOutdated,

    /// <summary>There is no SHA-256 at its end.</summary>
    SealMissing,

    /// <summary>The SHA-256 at its end is not that of the bytes before it.</summary>
    SealBroken,

    /// <summary>It begins with no valid meta page: it is no bbolt database.</summary>
    NotDatabase,

    /// <summary>It ends before the database does.</summary>
    Truncated,

    /// <summary>A page is named that the database does not have.</summary>
    PageOutOfRange,

    /// <summary>Two places of the database claim the same page.</summary>
    PageUsedTwice,

    /// <summary>A page is in no use and not free either.</summary>
    PageLost,

    /// <summary>A page is not what belongs there, or what it holds does not fit in it.</summary>
    PageMalformed,

    /// <summary>Keys are not in order, so that some would not be found.</summary>
    KeysUnordered,

    /// <summary>It is a bbolt database, but not etcd's.</summary>
    NotEtcd,

    /// <summary>A record of etcd's cannot be read.</summary>
    RecordMalformed,
}
