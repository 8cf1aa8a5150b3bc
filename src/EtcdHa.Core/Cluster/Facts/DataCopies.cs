using System.Collections;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>
/// Every known copy of the data, with the best first. The order follows the timelines and revisions, never a file's time. The advice, the
/// choice from a folder and the plan of a restore all use this list.
/// </summary>
internal sealed class DataCopies(ClusterFacts facts) : IReadOnlyList<DataCopy>
{
    public int Count => All.Count;

    private IReadOnlyList<DataCopy> All => field ??=
    [
        .. FindCopies().Select(WithRelation)
            .OrderByDescending(copy => copy.Problem is null)
            .ThenByDescending(copy => copy.IsReadable)
            .ThenBy(copy => copy.Owner == Ownership.Foreign)
            .ThenByDescending(RankOf)
            .ThenByDescending(copy => copy.Index),
    ];

    public DataCopy this[int index] => All[index];

    public IEnumerator<DataCopy> GetEnumerator() => All.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>
    /// Checks whether a copy is from a restore of this cluster that may have been a recovery rather than a rehearsal, because the
    /// hosts do not show that the cluster's own timeline went on.
    /// </summary>
    public bool MayBeFromRealRecovery(DataCopy copy)
    {
        if (copy.Relation != Relation.Elsewhere || facts.History.Current is not { } current)
        {
            return false;
        }

        bool stillRuns = facts.HasQuorum && facts.Data.Break is null;
        if (stillRuns)
        {
            return false;
        }

        Timeline? fork = copy.Timeline?.Lineage.FirstOrDefault(later => current.Is(later.Parent));
        if (fork is null)
        {
            return false;
        }

        bool hasRunOnOwnHost = facts.Hosts.SelectMany(RevisionsOn).Any(known => known.Timeline?.Includes(fork) == true);
        if (hasRunOnOwnHost)
        {
            return true;
        }

        // A recovery from a backup also leaves hosts with a higher revision behind, but then most of them were lost.
        int hostsThatWentOn = facts.Hosts.Count(host => RevisionsOn(host).Any(IsAfterFork));
        return hostsThatWentOn < facts.Majority;

        bool IsAfterFork(KnownRevision known) => current.Is(known.Timeline) && known.Revision > fork.Revision;
    }

    private IEnumerable<KnownRevision> RevisionsOn(HostFacts host)
    {
        IEnumerable<KnownRevision> inCopies = All.Where(copy => copy.IsOn(host.Member)).Select(c => c.Known).OfType<KnownRevision>();
        IEnumerable<ClusterRecord> records = host.Records.Where(record => record.Uid == facts.Identity.Uid);
        return inCopies.Concat(records.Select(record => KnownRevision.Of(record, host.Member.Name)));
    }

    private DataCopy WithRelation(DataCopy copy) => copy with { Relation = RankOf(copy).Relation };

    private (Relation Relation, int Depth, long Revision) RankOf(DataCopy copy)
        => copy.Known is null ? (Relation.Unknown, 0, 0) : facts.History.RankOf(copy.Known);

    private IEnumerable<DataCopy> FindCopies()
    {
        IEnumerable<SavedSnapshot> inFolders = (facts.Backups ?? []).Select(backup => new SavedSnapshot(backup.Snapshot, backup));
        IEnumerable<SavedSnapshot> snapshots = facts.Snapshots.Concat(inFolders).DistinctBy(saved => saved.Content.Path);
        IEnumerable<HostFacts> withoutDisk = facts.Hosts.Where(host => host.Etcd.MissingMount is not null && host.ClusterId is not null);
        return
        [
            .. facts.Topology.Members.Select(FindMemberCopy).OfType<DataCopy>(),
            .. withoutDisk.Select(CopyBelowMountPoint),
            .. snapshots.Select(CopyOf),
            .. facts.Hosts.SelectMany(ScheduledBackupsOn),
            .. facts.Hosts.SelectMany(OtherDatabasesOn),
            .. facts.Hosts.SelectMany(OlderClustersOn),
            .. facts.UnusableFiles.Select(CopyOf),
        ];
    }

    private EtcdDataCopyKind KindOf(string path)
    {
        bool isInStagingFolder = Path.GetDirectoryName(Path.GetDirectoryName(path)) == facts.Staged.Path;
        return isInStagingFolder ? EtcdDataCopyKind.UndoSnapshot : EtcdDataCopyKind.File;
    }

    // Returns null if the host is known to have no data.
    private DataCopy? FindMemberCopy(EtcdMember member)
    {
        MemberCopy copy = new(member, facts.Topology.DataDir);
        if (facts.HostOf(member) is not { } host)
        {
            return copy with { Problem = "the host was not inspected" };
        }

        if (host.Etcd.ReadFailure is { } failure)
        {
            return copy with { Problem = $"the data may be intact, but cannot be read now ({failure.Error})" };
        }

        if (NextStartRule.DataUnavailable(member.Name, facts.Topology, member, host.Etcd) is not null)
        {
            return copy with { Problem = host.Etcd.MissingMount is null ? "etcd uses another directory" : "the disk is not mounted" };
        }

        VerifiedDatabase? verified = host.VerifiedOwn(facts.Topology);
        bool hasLog = host.ClusterId is not null;
        bool hasDatabase = host.Data.DatabaseSize is not null && verified?.IsBlank != true;
        if (!hasLog && !hasDatabase)
        {
            return null;
        }

        if (verified is null && EtcdLog.ReportsDatabaseDamage(host.Log))
        {
            verified = new("etcd cannot open it");
        }

        bool isOwn = facts.Roles.HasOwnData(host) && !facts.IsForeign(member);
        KnownRevision? known = facts.Data.RevisionOf(host) ?? ServedRevisionOf(member);
        copy = copy with
        {
            Known = isOwn ? known : known?.WithoutTimeline(),
            Index = host.Position?.Index,
            Keys = facts.Data.Sizes.GetValueOrDefault(member.Name)?.Keys,
            Owner = isOwn ? Ownership.Ours : facts.Roles.OwnerOf(host),
            Integrity = IntegrityOf(host, known),
            Problem = ProblemOf(host, isOwn, known),
        };
        return WithDamage(copy, verified, isOwn ? facts.Data.TimelineOf(host) : null, hasLog);
    }

    private static EtcdDataCopyIntegrity IntegrityOf(HostFacts host, KnownRevision? known)
    {
        // A restore does not read the write-ahead log, so damage there leaves the database usable.
        if (host.IsDamaged && !EtcdLog.ReportsLogDamage(host.Log))
        {
            return EtcdDataCopyIntegrity.Damaged;
        }

        return known is null ? EtcdDataCopyIntegrity.Unknown : EtcdDataCopyIntegrity.Readable;
    }

    private static EtcdDataCopyIntegrity IntegrityOf(EtcdSnapshot content, bool isOnWorkstation)
    {
        if (content.Integrity == EtcdSnapshotIntegrity.Invalid)
        {
            return EtcdDataCopyIntegrity.Damaged;
        }

        if (content.IsSalvaged)
        {
            return EtcdDataCopyIntegrity.Salvaged;
        }

        // Of a database on a host, only a few pages were read.
        bool isVerified = isOnWorkstation && content.Integrity == EtcdSnapshotIntegrity.Verified;
        return isVerified ? EtcdDataCopyIntegrity.Verified : EtcdDataCopyIntegrity.Readable;
    }

    private string? ProblemOf(HostFacts host, bool isOwn, KnownRevision? known)
    {
        if (host.ClusterId is null)
        {
            return "its write-ahead log cannot be read";
        }

        if (!isOwn)
        {
            return "the data is not known to be this cluster's";
        }

        // A wiped member can also have rejoined, and have lost its peers before it got their data.
        bool hasClusterHadData = !facts.HasQuorum && facts.History.HighestServed > KnownRevision.Empty;
        if (known?.Revision <= KnownRevision.Empty && (facts.Data.HasStartedEmpty(host) || hasClusterHadData))
        {
            return "the member has started again empty";
        }

        return null;
    }

    private string? ProblemOf(SavedSnapshot saved)
    {
        if (saved.Content.Integrity == EtcdSnapshotIntegrity.Invalid)
        {
            return string.Join("; ", saved.Content.Findings);
        }

        if (saved.Backup is { IsVerified: false } && !facts.Snapshots.Contains(saved))
        {
            return "the backup is not verified. Check it with Test-EtcdSnapshot";
        }

        return null;
    }

    private static DataCopy WithDamage(DataCopy copy, VerifiedDatabase? verified, Timeline? timeline, bool hasLog)
    {
        if (verified?.Damage is null)
        {
            return copy;
        }

        copy = copy with { Damaged = verified, Integrity = EtcdDataCopyIntegrity.Damaged };
        if (verified.Revision is not { } revision)
        {
            return copy;
        }

        // A salvage also applies the write-ahead log, and nothing here shows which revision that reaches.
        bool isEmpty = revision <= KnownRevision.Empty;
        if (isEmpty && hasLog)
        {
            return copy with { Damaged = verified with { Revision = null }, Known = null };
        }

        // The scan's revision replaces the one at the end of the damaged tree, which may be that of a stale page.
        copy = copy with { Known = new(revision, copy.Path, timeline) };
        return isEmpty ? copy with { Problem = "it has no key that could be salvaged" } : copy;
    }

    private IEnumerable<OlderClusterCopy> OlderClustersOn(HostFacts host)
    {
        string ownPath = HostDatabase.PathOf(facts.Topology);
        HashSet<long?> listedRevisions = [];
        foreach ((string path, VerifiedDatabase database) in host.Verified.OrderByDescending(file => file.Key == ownPath))
        {
            // A damaged database is salvaged as a whole, with its older cluster.
            if (!database.ContainsOlderCluster || database.Damage is not null)
            {
                continue;
            }

            // The step that stops etcd copies the database. That copy is listed only once it differs from the member's own.
            if (!listedRevisions.Add(database.Revision))
            {
                continue;
            }

            bool isOwn = path == ownPath && facts.Roles.HasOwnData(host);
            Timeline? timeline = isOwn ? facts.Data.TimelineOf(host) : null;
            yield return new(host.Member, path)
            {
                Damaged = database with { Damage = "an older cluster, on free pages" },
                Integrity = EtcdDataCopyIntegrity.Damaged,
                Known = database.Revision is { } revision ? new(revision, path, timeline) : null,
                Owner = isOwn ? Ownership.Ours : Ownership.Unknown,
            };
        }
    }

    private DirectoryCopy CopyBelowMountPoint(HostFacts host) => new(host.Member, facts.Topology.DataDir)
    {
        Known = (facts.Data.RevisionOf(host) ?? ServedRevisionOf(host.Member))?.WithoutTimeline(),
        Keys = facts.Data.Sizes.GetValueOrDefault(host.Member.Name)?.Keys,
        Problem = "etcd wrote this data without its disk",
    };

    private KnownRevision? ServedRevisionOf(EtcdMember member)
    {
        if (!facts.Data.Keys.TryGetValue(member, out UidKey? key))
        {
            return null;
        }

        // A member that has kept the UID key while others have lost it still has the data from before the break.
        string source = $"the data of {member}";
        if (facts.History.HasOwnUid(key) && !facts.Data.Keys.Values.All(facts.History.HasOwnUid))
        {
            return new(key.Revision, source, facts.History.Current) { HasUidKey = true };
        }

        return new(key.Revision, source, facts.Data.Break?.Timeline ?? facts.History.Current);
    }

    private DataCopy CopyOf(SavedSnapshot saved) => WithContent(new SnapshotCopy(KindOf(saved.Content.Path), saved), saved);

    private FileCopy CopyOf(UnusableFile file)
    {
        FileCopy copy = new(KindOf(file.Path), file.Path);
        if (file.IsDamaged)
        {
            return copy with { Integrity = EtcdDataCopyIntegrity.Damaged, Damaged = new(file.Reason) };
        }

        return copy with { Problem = file.Reason };
    }

    private DataCopy CopyOf(OtherDatabase database, EtcdMember host, VerifiedDatabase? verified)
    {
        bool hasLog = database.ClusterId is not null;
        if (database.Content is not { } content)
        {
            DirectoryCopy unread = new(host, database.Path);
            if (verified?.Damage is not null)
            {
                return WithDamage(unread, verified, timeline: null, hasLog);
            }

            string problem = database.WasRead ? "it cannot be read" : "it was not read. To verify it, use Copy-EtcdBackup -Source";
            return unread with { Problem = problem };
        }

        SavedSnapshot saved = new(content);
        KnownRevision known = RevisionInHistory(saved) with { HasUidKey = null };

        // With the default token, an earlier cluster on the same host had the same ID, so the ID alone does not show the timeline.
        Timeline? timeline = database.ClusterId is { } id ? facts.History.Tree.OnlyOneWith(id) : null;
        if (timeline is not null && (facts.Roles.OwnerOf(saved) == Ownership.Ours || facts.Data.IsRestoredSince(timeline.ClusterId)))
        {
            known = known with { Timeline = timeline };
        }

        DataCopy copy = WithContent(new DirectoryCopy(host, content.Path) { Outline = content }, saved);
        return WithDamage(copy with { Known = known }, verified, known.Timeline, hasLog);
    }

    private DataCopy WithContent(DataCopy copy, SavedSnapshot saved)
    {
        EtcdSnapshot content = saved.Content;
        return copy with
        {
            Known = RevisionInHistory(saved),
            Index = content.ConsistentIndex,
            Keys = content.Keys,

            // The time of a salvage is not the age of its data.
            Time = content.IsSalvaged ? null : saved.Backup?.Time,
            Owner = facts.Roles.OwnerOf(saved),
            Integrity = IntegrityOf(content, isOnWorkstation: copy is FileCopy),
            Problem = ProblemOf(saved),
        };
    }

    // Only a snapshot of this cluster has a place among its timelines.
    private KnownRevision RevisionInHistory(SavedSnapshot saved)
        => facts.Roles.OwnerOf(saved) == Ownership.Ours ? facts.Data.RevisionOf(saved) : saved.Revision.WithoutTimeline();

    private IEnumerable<ScheduledBackupCopy> ScheduledBackupsOn(HostFacts host)
    {
        foreach (ScheduledBackup backup in host.Backups)
        {
            Ownership owner = facts.Identity.Owns(ClusterIdentity.Of(backup));
            var known = KnownRevision.Of(backup, host.Member);
            yield return new(host.Member, backup.Path)
            {
                Known = owner == Ownership.Ours ? known : known.WithoutTimeline(),
                Time = backup.Time,
                Owner = owner,
                Integrity = EtcdDataCopyIntegrity.Verified,
            };
        }
    }

    private IEnumerable<DataCopy> OtherDatabasesOn(HostFacts host)
    {
        foreach (OtherDatabase database in host.OtherDatabases)
        {
            VerifiedDatabase? verified = host.Verified.GetValueOrDefault(database.Path);
            if (verified?.IsBlank != true)
            {
                yield return CopyOf(database, host.Member, verified);
            }
        }
    }
}
