namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Thrown when an etcd snapshot that is being read turns out to be damaged. Describes the damage and its location.</summary>
internal sealed class SnapshotDamageException(EtcdSnapshotFault fault, string message) : Exception(message)
{
    /// <summary>The ID of the damaged bbolt page in the snapshot, or null if the damage is not specific to a page.</summary>
    public long? Page { get; init; }

    /// <summary>The bbolt bucket that was being read when the damage in the snapshot was found.</summary>
    public string? Bucket { get; set; }

    public EtcdSnapshotFinding Finding => new(fault, Message) { Page = Page, Bucket = Bucket };

    public static SnapshotDamageException Malformed(ulong page, string what)
        => new(EtcdSnapshotFault.PageMalformed, $"page {page} {what}") { Page = (long)page };
}
