namespace EtcdHa;

/// <summary>What is known about the condition of a copy of the data.</summary>
public enum EtcdDataCopyIntegrity
{
    /// <summary>The copy was not read, or could not be read.</summary>
    Unknown,

    /// <summary>The copy fails its verification, or etcd cannot open it.</summary>
    Damaged,

    /// <summary>The copy was salvaged from a damaged database, so objects may be missing or outdated.</summary>
    Salvaged,

    /// <summary>The revision could be read. A restore verifies the rest.</summary>
    Readable,

    /// <summary>The checksum was verified, now or when the backup was taken.</summary>
    Verified,
}
