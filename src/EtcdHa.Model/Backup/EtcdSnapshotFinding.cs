namespace EtcdHa;

/// <summary>One problem in a snapshot file.</summary>
/// <param name="Fault">The kind of problem.</param>
/// <param name="Text">A description of the problem.</param>
public sealed record EtcdSnapshotFinding(EtcdSnapshotFault Fault, string Text) : ICompactJson
{
    /// <summary>The database page that has the problem; null if the problem is not specific to a page.</summary>
    public long? Page { get; init; }

    /// <summary>The bbolt bucket that has the problem, such as <c>key</c>; null if the problem is not specific to a bucket.</summary>
    public string? Bucket { get; init; }

    /// <summary>Returns the description.</summary>
    public override string ToString() => Text;
}
