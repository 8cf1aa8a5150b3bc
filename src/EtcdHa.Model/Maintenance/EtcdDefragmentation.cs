namespace EtcdHa;

/// <summary>A member's database before and after it was defragmented.</summary>
public sealed record EtcdDefragmentation : EtcdMemberResult
{
    /// <summary><c>Updated</c> if the database was defragmented; <c>Unchanged</c> if that would free too little space.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>The size of the database file in bytes before defragmentation.</summary>
    public required long SizeBefore { get; init; }

    /// <summary>The size of the database file in bytes after defragmentation.</summary>
    public required long SizeAfter { get; init; }

    /// <summary>The bytes in use before defragmentation; null for etcd 3.3 and earlier, which do not report them.</summary>
    public long? InUse { get; init; }

    /// <summary>The database quota, above which etcd rejects writes; null if there is no quota or it is unknown.</summary>
    public long? Quota { get; init; }

    /// <summary>The percentage of etcd's database file that was unused before defragmentation; null if unknown.</summary>
    public int? FreePercent => InUse is { } used && SizeBefore > 0 ? (int)(100 * (SizeBefore - used) / SizeBefore) : null;

    /// <summary>How long the member was unavailable. With -Offline, this lasts until the restarted member is healthy.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>Returns the member name and the status.</summary>
    public override string ToString() => $"{Member}: {Status}";
}
