namespace EtcdHa;

/// <summary>A snapshot file and what is in it. What could not be read for damage is null.</summary>
public sealed record EtcdSnapshot
{
    /// <summary>The file, absolute.</summary>
    public required string Path { get; init; }

    /// <summary>Size of the file in bytes.</summary>
    public required long Length { get; init; }

    /// <summary>What the file is worth.</summary>
    public EtcdSnapshotIntegrity Integrity
        => Findings.Any(f => f.Fault > EtcdSnapshotFault.SealMissing) ? EtcdSnapshotIntegrity.Invalid
        : Findings.Any(f => f.Fault == EtcdSnapshotFault.SealMissing) ? EtcdSnapshotIntegrity.Unsealed
        : EtcdSnapshotIntegrity.Verified;

    /// <summary>What is wrong with it; empty when it is as etcd left it.</summary>
    public IReadOnlyList<EtcdSnapshotFinding> Findings { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdSnapshotFinding>();

    /// <summary>SHA-256 of the whole file in lower-case hex, as <c>sha256sum</c> writes it.</summary>
    public required string Sha256 { get; init; }

    /// <summary>The newest revision, as <c>snapshot status</c> tells it.</summary>
    public long? Revision { get; init; }

    /// <summary>Up to which revision the history was compacted; null when it never was, too.</summary>
    public long? CompactRevision { get; init; }

    /// <summary>How many keys there are: what <c>snapshot status</c> of etcd 3.6 and newer calls total keys.</summary>
    public long? Keys { get; init; }

    /// <summary>How many entries the database has, with their history and etcd's own: what <c>snapshot status</c> of etcd 3.5 and older
    /// calls total keys.</summary>
    public long? Entries { get; init; }

    /// <summary>Size of the database in bytes: what <c>snapshot status</c> calls total size.</summary>
    public long? DatabaseSize { get; init; }

    /// <summary>How many bytes of it are in use; the others are given back by a defragmentation, which a restore is not.</summary>
    public long? DatabaseSizeInUse { get; init; }

    /// <summary>The hash that <c>snapshot status</c> tells.</summary>
    public uint? StatusHash { get; init; }

    /// <summary>The hash that <c>endpoint hashkv</c> of a member tells at the same revision and compaction.</summary>
    public uint? DataHash { get; init; }

    /// <summary>The last entry of the Raft log that is in it.</summary>
    public ulong? ConsistentIndex { get; init; }

    /// <summary>The Raft term of that entry; null from etcd 3.4, too, which did not write it down.</summary>
    public ulong? Term { get; init; }

    /// <summary>The cluster's version, such as <c>3.5.0</c>; null where it was not written down, too.</summary>
    public string? ClusterVersion { get; init; }

    /// <summary>The version of the data, such as <c>3.6.0</c>; null from etcd 3.5 and older, too.</summary>
    public string? StorageVersion { get; init; }

    /// <summary>Who the members were.</summary>
    public IReadOnlyList<EtcdSnapshotMember> Members { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdSnapshotMember>();

    /// <summary>IDs of members that had been removed, in lower-case hex.</summary>
    public IReadOnlyList<string> RemovedMembers { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<string>();

    /// <summary>Alarms that were on.</summary>
    public IReadOnlyList<EtcdSnapshotAlarm> Alarms { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdSnapshotAlarm>();

    /// <summary>How many leases there were.</summary>
    public long? Leases { get; init; }

    /// <summary>Whether etcd's authentication was on.</summary>
    public bool? IsAuthEnabled { get; init; }

    /// <summary>What the members of the running cluster say of it.</summary>
    public EtcdSnapshotProof LiveProof { get; init; }

    /// <summary>What an etcd told that was started with it; null when none was.</summary>
    public EtcdSnapshotBoot? Boot { get; init; }

    /// <summary>The path, and what the file is worth.</summary>
    public override string ToString() => $"{Path}: {Integrity}";
}
