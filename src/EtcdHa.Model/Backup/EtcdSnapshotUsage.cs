namespace EtcdHa;

/// <summary>
/// The space that one resource type or one namespace uses in a snapshot. The sizes include keys and values, but not the unused space in
/// the database's pages.
/// </summary>
public sealed record EtcdSnapshotUsage : ICompactJson
{
    /// <summary>The absolute path of the snapshot file.</summary>
    public required string Path { get; init; }

    /// <summary>Whether <see cref="Name"/> is a resource type or a namespace.</summary>
    public required EtcdSnapshotGrouping GroupedBy { get; init; }

    /// <summary>
    /// A resource type such as <c>pods</c> or <c>certificates.cert-manager.io</c>, a namespace, or the prefix of other keys, such as
    /// <c>/vault/</c>. A name in parentheses stands for keys that have none of these.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>The number of keys that exist at the snapshot's revision.</summary>
    public required long Keys { get; init; }

    /// <summary>The size of these keys and their current values in bytes. Only deleting the keys frees this space.</summary>
    public required long Size { get; init; }

    /// <summary>The number of entries for overwritten values, deleted keys and deletions.</summary>
    public required long OldRevisions { get; init; }

    /// <summary>The size of the old revisions in bytes. Compaction and defragmentation free this space.</summary>
    public required long OldSize { get; init; }

    /// <summary>The sum of <see cref="Size"/> and <see cref="OldSize"/>.</summary>
    public long TotalSize => Size + OldSize;

    /// <summary>Returns the name.</summary>
    public override string ToString() => Name;
}
