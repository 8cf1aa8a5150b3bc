namespace EtcdHa;

/// <summary>One problem in a snapshot file.</summary>
/// <param name="Fault">The kind of problem.</param>
/// <param name="Text">A description of the problem.</param>
public sealed record EtcdSnapshotFinding(EtcdSnapshotFault Fault, string Text) : ICompactJson
{
    /// <summary>The database page that has the problem; null if the problem is not specific to a page.</summary>
    public long? Page { get; init; }

    /// <summary>
    /// The name of the bbolt bucket in the snapshot's database that has the problem, such as the bucket <c>key</c>. Null if the problem is
    /// not specific to a bucket.
    /// </summary>
    public string? Bucket { get; init; }

    /// <summary>Returns the description of the problem that was found in the snapshot file.</summary>
    public override string ToString() => Text;
}
