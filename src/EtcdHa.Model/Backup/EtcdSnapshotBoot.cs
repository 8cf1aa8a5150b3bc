namespace EtcdHa;

/// <summary>
/// The result of a test restore: a temporary etcd was started from the snapshot on a member's host, accepted a write, and was stopped.
/// </summary>
public sealed record EtcdSnapshotBoot : ICompactJson
{
    /// <summary>The member whose host and etcd binary were used for the test restore.</summary>
    public required string Member { get; init; }

    /// <summary>The version of the etcd binary, such as <c>3.5.30</c>.</summary>
    public required string Version { get; init; }

    /// <summary>The latest revision in the temporary etcd.</summary>
    public required long Revision { get; init; }

    /// <summary>The number of keys in the temporary etcd.</summary>
    public required long Keys { get; init; }

    /// <summary>The hash of the temporary etcd's data, as <c>etcdctl endpoint hashkv</c> reports it.</summary>
    public required uint DataHash { get; init; }

    /// <summary>Whether the temporary etcd reported the same revision, key count and hash as the snapshot file.</summary>
    public required bool HasSameData { get; init; }

    /// <summary>How long the test restore took, including the upload of the snapshot.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Returns <c>Served</c> if the data was the same, and <c>Different</c> otherwise.</summary>
    public override string ToString() => HasSameData ? "Served" : "Different";
}
