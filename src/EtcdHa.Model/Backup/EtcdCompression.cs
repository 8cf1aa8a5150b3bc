namespace EtcdHa;

/// <summary>The compression of a snapshot file.</summary>
public enum EtcdCompression
{
    /// <summary>The file is a plain snapshot, as <c>etcdctl snapshot save</c> writes it.</summary>
    None,

    /// <summary>gzip (RFC 1952), with the extension <c>.gz</c>.</summary>
    Gzip,

    /// <summary>Zstandard (RFC 8878), with the extension <c>.zst</c>. It is several times faster than gzip.</summary>
    Zstd,

    /// <summary>A ZIP archive, with the extension <c>.zip</c>.</summary>
    Zip,
}
