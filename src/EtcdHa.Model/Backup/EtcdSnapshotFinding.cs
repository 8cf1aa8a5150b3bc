namespace EtcdHa;

/// <summary>One thing that is wrong with a snapshot file.</summary>
/// <param name="Fault">What it is.</param>
/// <param name="Text">The same in words.</param>
public sealed record EtcdSnapshotFinding(EtcdSnapshotFault Fault, string Text)
{
    /// <summary>The page of the database it was found on; null where it is not about one.</summary>
    public long? Page { get; init; }

    /// <summary>The bucket it was found in, such as <c>key</c>; null where it is not about one.</summary>
    public string? Bucket { get; init; }

    /// <summary>The words.</summary>
    public override string ToString() => Text;
}
