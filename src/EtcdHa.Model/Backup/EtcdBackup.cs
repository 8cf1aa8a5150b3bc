namespace EtcdHa;

/// <summary>A backup of a cluster on the workstation: a snapshot of its data, and beside it what the cluster was made of.</summary>
public sealed record EtcdBackup
{
    /// <summary>The ending of a snapshot that <c>Protect-EtcdSnapshot</c> encrypted.</summary>
    public const string EncryptedExtension = ".cms";

    /// <summary>The snapshot's file, absolute; the encrypted one where only that is there.</summary>
    public required string Path { get; init; }

    /// <summary>What the topology was called: its name, or its members'.</summary>
    public required string Cluster { get; init; }

    /// <summary>The cluster's ID in lower-case hex; null when no member told.</summary>
    public string? ClusterId { get; init; }

    /// <summary>When it was taken, UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The member whose data it is.</summary>
    public required string Source { get; init; }

    /// <summary>What was found in the snapshot when it was taken.</summary>
    public required EtcdSnapshot Snapshot { get; init; }

    /// <summary>The images that the members ran.</summary>
    public IReadOnlyList<EtcdBackupImage> Images { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdBackupImage>();

    /// <summary>The cluster as it was wanted: binds to the next cmdlet. Null when its file is missing or cannot be read.</summary>
    public EtcdTopology? Topology { get; init; }

    /// <summary>Files that are missing beside the snapshot, such as the manifest of a member whose host was down.</summary>
    public IReadOnlyList<string> MissingFiles { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The newest revision in it.</summary>
    public long? Revision => Snapshot.Revision;

    /// <summary>Size of the snapshot in bytes.</summary>
    public long Length => Snapshot.Length;

    /// <summary>True when every byte was what etcd wrote, fewer than half of the members had other data, and the file has kept its size.
    /// <c>Test-EtcdSnapshot</c> reads it again.</summary>
    public bool IsVerified
        => Snapshot.Integrity == EtcdSnapshotIntegrity.Verified && Snapshot.LiveProof != EtcdSnapshotProof.Different;

    /// <summary>True when all that the cluster can be built from again is there, but for keys.</summary>
    public bool IsComplete => MissingFiles.Count == 0;

    /// <summary>True when only the encrypted snapshot is there.</summary>
    public bool IsEncrypted => Path.EndsWith(EncryptedExtension, StringComparison.Ordinal);

    /// <summary>SHA-256 of the encrypted file in lower-case hex, recorded by <c>Protect-EtcdSnapshot</c>; null when none was
    /// recorded.</summary>
    public string? EncryptedSha256 { get; init; }

    /// <summary>Whether -CopyCommand took it elsewhere; null when there was none.</summary>
    public bool? IsCopied { get; init; }

    /// <summary>The path.</summary>
    public override string ToString() => Path;
}
