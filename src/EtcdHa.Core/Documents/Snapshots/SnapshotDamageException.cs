namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Describes the damage in a snapshot, and its location.</summary>
internal sealed class SnapshotDamageException(EtcdSnapshotFault fault, string message) : Exception(message)
{
    /// <summary>The damaged bbolt page; null if the damage is not specific to a page.</summary>
    public long? Page { get; init; }

    /// <summary>The bucket that was being read when the damage was found.</summary>
    public string? Bucket { get; set; }

    public EtcdSnapshotFinding Finding => new(fault, Message) { Page = Page, Bucket = Bucket };

    public static SnapshotDamageException Malformed(ulong page, string what)
        => new(EtcdSnapshotFault.PageMalformed, $"page {page} {what}") { Page = (long)page };
}
