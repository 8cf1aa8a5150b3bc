namespace EtcdHa;

/// <summary>A member's database before and after it was defragmented.</summary>
public sealed record EtcdDefragmentation : EtcdMemberResult
{
    /// <summary>
    /// The outcome for this member: <c>Updated</c> if its database was defragmented, or <c>Unchanged</c> if defragmentation was skipped
    /// because it would free too little space.
    /// </summary>
    public required EtcdChange Status { get; init; }

    /// <summary>The size of the database file in bytes before defragmentation.</summary>
    public required long SizeBefore { get; init; }

    /// <summary>The size of the database file in bytes after defragmentation.</summary>
    public required long SizeAfter { get; init; }

    /// <summary>
    /// The number of bytes that were in use in etcd's database file before defragmentation. Null for etcd 3.3 and earlier, which do not
    /// report this value.
    /// </summary>
    public long? InUse { get; init; }

    /// <summary>The database quota, above which etcd rejects writes; null if there is no quota or it is unknown.</summary>
    public long? Quota { get; init; }

    /// <summary>The percentage of etcd's database file that was unused before defragmentation; null if unknown.</summary>
    public int? FreePercent => InUse is { } used && SizeBefore > 0 ? (int)(100 * (SizeBefore - used) / SizeBefore) : null;

    /// <summary>
    /// How long the member was unavailable because of the defragmentation. If the member was stopped for the defragmentation (-Offline),
    /// the duration ends when the restarted member is healthy.
    /// </summary>
    public TimeSpan Duration { get; init; }

    /// <summary>Returns the member name and the status.</summary>
    public override string ToString() => $"{Member}: {Status}";
}
