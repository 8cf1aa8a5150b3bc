namespace EtcdHa;

/// <summary>What a snapshot file is worth.</summary>
public enum EtcdSnapshotIntegrity
{
    /// <summary>Its data is what etcd wrote: the SHA-256 at its end says so, and the database is whole.</summary>
    Verified,

    /// <summary>The database is whole, but nothing vouches for its values: it has no SHA-256 at its end. So is a file copied out of a data
    /// directory.</summary>
    Unsealed,

    /// <summary>It is damaged, incomplete, or no snapshot.</summary>
    Invalid,
}
