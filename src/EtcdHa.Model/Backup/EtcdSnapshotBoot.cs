namespace EtcdHa;

/// <summary>What an etcd told that was started with a snapshot's data beside a member, took a write, and was ended again.</summary>
public sealed record EtcdSnapshotBoot
{
    /// <summary>The member on whose host it ran, and whose program it was.</summary>
    public required string Member { get; init; }

    /// <summary>Version of that program, such as <c>3.5.30</c>.</summary>
    public required string Version { get; init; }

    /// <summary>The newest revision it had.</summary>
    public required long Revision { get; init; }

    /// <summary>How many keys it had.</summary>
    public required long Keys { get; init; }

    /// <summary>Its hash of all its data, as <c>endpoint hashkv</c> tells it.</summary>
    public required uint DataHash { get; init; }

    /// <summary>True when revision, keys and hash are those that were read in the file.</summary>
    public required bool IsSameData { get; init; }

    /// <summary>How long it all took, bringing the snapshot there included.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Whether it served what the file has.</summary>
    public override string ToString() => IsSameData ? "Served" : "Different";
}
