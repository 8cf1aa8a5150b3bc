namespace EtcdHa;

/// <summary>A snapshot file and its contents. A value that could not be read because the file is damaged is null.</summary>
public sealed record EtcdSnapshot : ICompactJson, IEtcdTestResult
{
    /// <summary>The absolute path of the file.</summary>
    public required string Path { get; init; }

    /// <summary>The compression of the file. All other properties describe the snapshot after decompression.</summary>
    public EtcdCompression Compression { get; init; }

    /// <summary>Size of the snapshot in bytes.</summary>
    public required long Length { get; init; }

    /// <summary>The result of the integrity check.</summary>
    public EtcdSnapshotIntegrity Integrity => this switch
    {
        { IsUnread: true } => EtcdSnapshotIntegrity.Unknown,
        _ when Findings.Any(f => f.Fault > EtcdSnapshotFault.ChecksumMissing) => EtcdSnapshotIntegrity.Invalid,
        _ when Findings.Any(f => f.Fault == EtcdSnapshotFault.ChecksumMissing) => EtcdSnapshotIntegrity.NoChecksum,
        { IsSalvaged: true } => EtcdSnapshotIntegrity.Salvaged,
        _ => EtcdSnapshotIntegrity.Verified,
    };

    /// <summary>Whether <c>Repair-EtcdDatabase</c> wrote the snapshot. The mark is in the file, and is not restored with it.</summary>
    public bool IsSalvaged { get; init; }

    /// <summary>The problems found in the snapshot file; empty if the file is exactly as etcd wrote it.</summary>
    public IReadOnlyList<EtcdSnapshotFinding> Findings { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdSnapshotFinding>();

    /// <summary>SHA-256 of the whole snapshot in lower-case hex, as <c>sha256sum</c> writes it.</summary>
    public required string Sha256 { get; init; }

    /// <summary>The latest etcd revision in the snapshot. <c>etcdutl snapshot status</c> reports the same value.</summary>
    public long? Revision { get; init; }

    /// <summary>The revision up to which the history was compacted; null if the history was never compacted.</summary>
    public long? CompactRevision { get; init; }

    /// <summary>The number of keys. <c>snapshot status</c> of etcd 3.6 and later reports this value as total keys.</summary>
    public long? Keys { get; init; }

    /// <summary>
    /// The number of database entries, including old revisions and etcd's internal entries. <c>snapshot status</c> of etcd 3.5 and earlier
    /// reports this value as total keys.
    /// </summary>
    public long? Entries { get; init; }

    /// <summary>The size of the database in bytes. <c>snapshot status</c> reports this value as total size.</summary>
    public long? DatabaseSize { get; init; }

    /// <summary>The number of database bytes in use. Defragmentation frees the unused bytes; a restore does not.</summary>
    public long? DatabaseSizeInUse { get; init; }

    /// <summary>The hash that <c>etcdutl snapshot status</c> reports for this snapshot.</summary>
    public uint? StatusHash { get; init; }

    /// <summary>
    /// The hash of the snapshot's data. <c>etcdctl endpoint hashkv</c> reports the same hash for a member that has the same revision and
    /// compact revision.
    /// </summary>
    public uint? DataHash { get; init; }

    /// <summary>The index of the last Raft log entry that the snapshot includes.</summary>
    public ulong? ConsistentIndex { get; init; }

    /// <summary>The Raft term of the entry at <see cref="ConsistentIndex"/>; null for etcd 3.4, which does not store it.</summary>
    public ulong? Term { get; init; }

    /// <summary>The cluster UID in the snapshot's key <c>/etcdha/cluster-uid</c>; null if the snapshot lacks that key.</summary>
    public string? ClusterUid { get; init; }

    /// <summary>The cluster version, such as <c>3.5.0</c>; null if the snapshot does not store it.</summary>
    public string? ClusterVersion { get; init; }

    /// <summary>The etcd storage version of the snapshot's data, such as <c>3.6.0</c>; null for etcd 3.5 and earlier.</summary>
    public string? StorageVersion { get; init; }

    /// <summary>The members of the cluster when the snapshot was taken.</summary>
    public IReadOnlyList<EtcdSnapshotMember> Members { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdSnapshotMember>();

    /// <summary>The IDs of the members that were removed from the cluster before the snapshot was taken, in lower-case hex.</summary>
    public IReadOnlyList<string> RemovedMembers { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>The alarms that were active when the snapshot was taken.</summary>
    public IReadOnlyList<EtcdSnapshotAlarm> Alarms { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdSnapshotAlarm>();

    /// <summary>The number of etcd leases in the snapshot.</summary>
    public long? Leases { get; init; }

    /// <summary>Whether etcd authentication was enabled when the snapshot was taken.</summary>
    public bool? IsAuthEnabled { get; init; }

    /// <summary>The result of comparing the snapshot's data hash with those of the running members.</summary>
    public EtcdSnapshotHashCheck HashCheck { get; init; }

    /// <summary>The result of starting a temporary etcd from the snapshot; null if this test was not run.</summary>
    public EtcdSnapshotBoot? Boot { get; init; }

    /// <summary>Whether the checksum is verified, and neither a comparison with the cluster nor a boot test has failed.</summary>
    public bool Passed => Integrity == EtcdSnapshotIntegrity.Verified && HashCheck != EtcdSnapshotHashCheck.Mismatch
        && !HasBootFailed && Boot is not { HasSameData: false };

    internal bool HasBootFailed { get; init; }

    internal bool IsUnread { get; init; }

    /// <summary>Returns the path and the result of the integrity check.</summary>
    public override string ToString() => $"{Path}: {Integrity}";
}
