namespace EtcdHa;

/// <summary>A cluster backup on the workstation: a snapshot of the data, and the cluster's configuration files next to it.</summary>
public sealed record EtcdBackup : ICompactJson
{
    /// <summary>The file extension of a snapshot that <c>Protect-EtcdSnapshot</c> encrypted.</summary>
    public const string EncryptedExtension = ".cms";

    /// <summary>The absolute path of the snapshot file, or of the encrypted file if the backup has only that one.</summary>
    public required string Path { get; init; }

    /// <summary>The same as <see cref="Path"/>. It lets a piped backup bind to -BackupPath.</summary>
    public string BackupPath => Path;

    /// <summary>The name of the topology, or the member names if the topology has no name.</summary>
    public required string Cluster { get; init; }

    /// <summary>The cluster ID in lower-case hex; null if no member reported it.</summary>
    public string? ClusterId { get; init; }

    /// <summary>The UID of the cluster, which survives a restore; null if it was unknown when the backup was taken.</summary>
    public string? ClusterUid { get; init; }

    /// <summary>Whether the member had a leader. A member without a leader may have had much older data than the other members.</summary>
    public bool HasLeader { get; init; } = true;

    /// <summary>
    /// The timeline of the data, preceded by its ancestors, such as <c>a1,b2:restore:1200</c>. Only revisions of the same timeline are
    /// comparable. Null if the cluster ID is unknown. See about_EtcdHa_Safety.
    /// </summary>
    public string? Timeline { get; init; }

    /// <summary>When the backup was taken, in UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The member that the snapshot was taken from, or the database that it was salvaged from.</summary>
    public required string Source { get; init; }

    /// <summary>Whether the backup was salvaged from a database with several clusters, and has the one that etcd served last.</summary>
    public bool IsNewestOfSeveralClusters { get; init; }

    /// <summary>The result of verifying the snapshot when the backup was taken.</summary>
    public required EtcdSnapshot Snapshot { get; init; }

    /// <summary>The container images that the members were running when the backup was taken.</summary>
    public IReadOnlyList<EtcdBackupImage> Images { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdBackupImage>();

    /// <summary>The files that are missing or unusable, such as the manifest of a member whose host was down.</summary>
    public IReadOnlyList<string> MissingFiles { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The latest revision in the snapshot.</summary>
    public long? Revision => Snapshot.Revision;

    /// <summary>Size of the snapshot file in bytes, after compression and before encryption.</summary>
    public long Length => CompressedLength ?? Snapshot.Length;

    /// <summary>Size of the compressed snapshot file in bytes; null if the snapshot is not compressed.</summary>
    public long? CompressedLength { get; init; }

    /// <summary>
    /// Whether the snapshot passed the integrity check, no mismatch with the members' data hash was found, and the file's size has not
    /// changed since the backup. Use <c>Test-EtcdSnapshot</c> to verify the file again.
    /// </summary>
    public bool IsVerified
        => Snapshot.Integrity == EtcdSnapshotIntegrity.Verified && Snapshot.HashCheck != EtcdSnapshotHashCheck.Mismatch;

    /// <summary>Whether the backup has every file needed to rebuild the cluster, except private keys.</summary>
    public bool IsComplete => MissingFiles.Count == 0;

    /// <summary>Whether the backup contains its snapshot only in encrypted form.</summary>
    public bool IsEncrypted => Path.EndsWith(EncryptedExtension, StringComparison.Ordinal);

    /// <summary>SHA-256 of the encrypted file in lower-case hex, recorded by <c>Protect-EtcdSnapshot</c>; null when none was
    /// recorded.</summary>
    public string? EncryptedSha256 { get; init; }

    /// <summary>Whether -CopyScript copied the backup to another location; null without that parameter.</summary>
    public bool? IsCopied { get; init; }

    /// <summary>
    /// Why the backup's description cannot be read; null if it can. Such a backup is not verified, and its cluster and time
    /// come from its file name. EtcdHa never deletes it, and restores it only if you name its file.
    /// </summary>
    public string? Problem { get; internal init; }

    // The saved topology is no property, because PowerShell would bind it to -Topology, and the cmdlet would log in to its hosts.
    internal IReadOnlyList<string>? MemberAddresses { get; init => field = IndexedList.Of(value); }

    /// <summary>Returns the path of the snapshot.</summary>
    public override string ToString() => Path;
}
