using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.History;

/// <summary>One entry of <c>ClusterFacts.Copies</c>: a <see cref="HostCopy"/> or a <see cref="FileCopy"/>.</summary>
internal abstract record DataCopy(EtcdDataCopyKind Kind, string Path)
{
    /// <summary>Null if the copy could not be read.</summary>
    public KnownRevision? Known { get; init; }

    public long? Revision => Known?.Revision;

    /// <summary>Null unless the copy was read, and is known to be this cluster's.</summary>
    public Timeline? Timeline => Known?.Timeline;

    /// <summary>The Raft index, which decides between copies with the same revision.</summary>
    public ulong? Index { get; init; }

    public long? Keys { get; init; }

    public DateTimeOffset? Time { get; init; }

    public EtcdDataCopyIntegrity Integrity { get; init; }

    public bool IsReadable => Known is not null && Integrity >= EtcdDataCopyIntegrity.Readable;

    public bool IsSalvaged => Integrity == EtcdDataCopyIntegrity.Salvaged;

    public Ownership Owner { get; init; }

    public Relation Relation { get; init; } = Relation.Unknown;

    /// <summary>Why no restore can use the copy; null if one can.</summary>
    public string? Problem { get; init; }

    /// <summary>Null unless the database is verified to be damaged. Only a salvage can then use the copy.</summary>
    public VerifiedDatabase? Damaged { get; init; }

    /// <summary>
    /// Like <see cref="Known"/>, but null if a salvage may find more. The revision at the end of a damaged tree may be from a stale page.
    /// </summary>
    public KnownRevision? Reliable => Damaged is { Revision: null } ? null : Known;

    /// <summary>The member list in the copy; null if it was not read.</summary>
    public virtual IReadOnlyList<EtcdSnapshotMember>? StoredMembers => null;

    /// <summary>Such as "40 keys at revision 50".</summary>
    public string Content
    {
        get
        {
            if (Revision is not { } revision)
            {
                return "an unknown revision";
            }

            return Keys is { } keys
                ? new ServedData(revision, keys).ToString()
                : string.Create(CultureInfo.InvariantCulture, $"revision {revision}");
        }
    }

    protected abstract string Description { get; }

    public bool IsOn(EtcdMember member) => this is HostCopy copy && copy.Host == member;

    public sealed override string ToString() => TerminalText.Line(Description, TerminalText.MaxSentence);
}

/// <summary>A copy on a member's host.</summary>
internal abstract record HostCopy(EtcdDataCopyKind Kind, EtcdMember Host, string Path) : DataCopy(Kind, Path);

/// <summary>The database with which a member runs, or would start.</summary>
internal sealed record MemberCopy(EtcdMember Host, string Path) : HostCopy(EtcdDataCopyKind.Member, Host, Path)
{
    protected override string Description => $"the data of {Host} ({Content})";
}

/// <summary>Other etcd data on a host, such as a data directory that was moved aside.</summary>
internal record DirectoryCopy(EtcdMember Host, string Path) : HostCopy(EtcdDataCopyKind.Directory, Host, Path)
{
    /// <summary>What was read of the database; null if it was not read.</summary>
    public EtcdSnapshot? Outline { get; init; }

    public override IReadOnlyList<EtcdSnapshotMember>? StoredMembers => Outline?.Members;

    protected override string Description => $"{Path} on {Host} ({Content})";
}

/// <summary>An earlier cluster on the free pages of a database. The present data of that file is another copy.</summary>
internal sealed record OlderClusterCopy(EtcdMember Host, string Path) : DirectoryCopy(Host, Path)
{
    protected override string Description => $"the older cluster in {Path} on {Host}";
}

/// <summary>A backup that the timer has taken.</summary>
internal sealed record ScheduledBackupCopy(EtcdMember Host, string Path) : HostCopy(EtcdDataCopyKind.ScheduledBackup, Host, Path)
{
    protected override string Description => $"the scheduled backup on {Host} ({Content})";
}

/// <summary>A file on the workstation. If it was read as a snapshot, it is a <see cref="SnapshotCopy"/>.</summary>
internal record FileCopy(EtcdDataCopyKind Kind, string Path) : DataCopy(Kind, Path)
{
    protected override string Description => $"the snapshot {System.IO.Path.GetFileName(Path)} ({Content})";
}

/// <summary>A snapshot on the workstation.</summary>
internal sealed record SnapshotCopy(EtcdDataCopyKind Kind, SavedSnapshot Snapshot) : FileCopy(Kind, Snapshot.Content.Path)
{
    /// <summary>Null for a snapshot from another tool.</summary>
    public EtcdBackup? Backup => Snapshot.Backup;

    public override IReadOnlyList<EtcdSnapshotMember> StoredMembers => Snapshot.Content.Members;
}

/// <param name="Damage">Null if the database is valid.</param>
internal sealed record VerifiedDatabase(string? Damage)
{
    /// <summary>The highest revision on any page; null if the pages were not scanned.</summary>
    public long? Revision { get; init; }

    /// <summary>Null if the database is damaged.</summary>
    public long? Keys { get; init; }

    /// <summary>Whether etcd has never written to the database. A member without data leaves such a file when it fails to join.</summary>
    public bool IsBlank { get; init; }

    /// <summary>Whether the free pages have an earlier Kubernetes cluster, as after a start on a damaged tree that looked valid.</summary>
    public bool ContainsOlderCluster { get; init; }

    /// <summary>Empty if unknown.</summary>
    public IReadOnlyList<EtcdSnapshotMember> Members { get; init; } = [];
}

/// <summary>A file on the workstation that no restore can use as it is, or that was not read.</summary>
internal sealed record UnusableFile(string Path, string Reason, bool IsDamaged = false);

/// <summary>A cluster that a restore has made from the topology's, and that the topology does not know.</summary>
/// <param name="Answers">Whether one of its members answers at an address of the topology.</param>
internal sealed record Successor(Timeline Timeline, bool Answers);
