namespace EtcdHa.Core.Documents.Snapshots;

/// <summary>Reading a snapshot ends here: what is wrong, and where.</summary>
internal sealed class SnapshotDamageException(EtcdSnapshotFault fault, string message) : Exception(message)
{
    /// <summary>The page it is about; null where it is not about one.</summary>
    public long? Page { get; init; }

    /// <summary>The bucket that was being read.</summary>
    public string? Bucket { get; set; }

    public EtcdSnapshotFinding Finding => new(fault, Message) { Page = Page, Bucket = Bucket };

    public static SnapshotDamageException Malformed(ulong page, string what)
        => new(EtcdSnapshotFault.PageMalformed, $"page {page} {what}") { Page = (long)page };
}
