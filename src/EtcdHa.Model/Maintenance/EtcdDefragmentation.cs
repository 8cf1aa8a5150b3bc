namespace EtcdHa;

/// <summary>A member's database before and after it was defragmented.</summary>
public sealed record EtcdDefragmentation : EtcdMemberResult
{
    /// <summary>Updated when it was defragmented, Unchanged where it would not pay.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>Size of the database file in bytes, before.</summary>
    public required long SizeBefore { get; init; }

    /// <summary>Size of the database file in bytes, after.</summary>
    public required long SizeAfter { get; init; }

    /// <summary>Bytes of it that held data, before; null: not told (etcd 3.3 and older).</summary>
    public long? InUse { get; init; }

    /// <summary>The size at which etcd takes no writes any more; null: none, or it could not be told.</summary>
    public long? Quota { get; init; }

    /// <summary>How much of the file was free, before, in percent; null: not told.</summary>
    public int? FreePercent => InUse is { } used && SizeBefore > 0 ? (int)(100 * (SizeBefore - used) / SizeBefore) : null;

    /// <summary>How long the member answered nobody; with -Offline until it was seen to serve again.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>Member and sizes.</summary>
    public override string ToString() => $"{Member}: {Status}";
}
