using System.Globalization;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

// The copies of the data. The advice, the choice from a folder and the plan of a restore all use this list.
internal sealed partial record ClusterFacts
{
    public IReadOnlyList<UnusableFile> UnusableFiles { get; init; } = [];

    /// <summary>The lost hosts that are no members, and that serve the cluster ID that they had.</summary>
    public IReadOnlyList<LostHost> ReturnedHosts { get; init; } = [];

    /// <summary>Every known copy, with the best first. The order follows the timelines and revisions, never a file's time.</summary>
    public IReadOnlyList<DataCopy> Copies => Cached.Copies ??=
    [
        .. FindCopies().Select(WithRelation)
            .OrderByDescending(copy => copy.Problem is null)
            .ThenByDescending(copy => copy.IsReadable)
            .ThenBy(copy => copy.Owner == Ownership.Foreign)
            .ThenByDescending(RankOf)
            .ThenByDescending(copy => copy.Index),
    ];

    /// <summary>Whether the members have different data, and no majority is known to be correct.</summary>
    public bool IsDataDisputed => Comparison.Any(row => row.State == EtcdDataState.NoMajority) || DisputedSides.Count > 0;

    /// <summary>
    /// The groups of members with different data, unless a majority has had the UID key since before the data differed. Any other majority
    /// may have started empty, and may have written more than the others since, so only the operator can choose.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<EtcdMember>> DisputedSides
    {
        get
        {
            int withKey = View.IsCorrupt && UidKeys.Count == 0
                ? Members.Count(host => host.HasUidKey == true)
                : UidKeys.Values.Count(History.HasOwnUid);

            // A member that returns and leads sends the end of its log to an empty majority, and that can include the key.
            bool isMajorityMarked = withKey >= Majority && !UidKey.DifferInOrigin([.. UidKeys.Values.Where(History.HasOwnUid)]);
            if (!HasQuorum || IsSplit || isMajorityMarked)
            {
                return [];
            }

            IEnumerable<HostFacts> rejected = Members.Where(host => !IsHealthy(host.Member) && EtcdLog.ReportsDifferentData(host.Log));
            EtcdMember[][] sides = [.. rejected.Select(host => new[] { host.Member }), .. DataComparison.Sides(Comparison)];
            return sides.Length > 1 ? sides : [];
        }
    }

    /// <summary>Whether the operator may have to choose between copies.</summary>
    public bool IsDataInQuestion
    {
        get
        {
            bool hasDoubtfulMemberList = ListVerdict.Doubts != MemberListDoubt.None;
            bool lacksDisk = Hosts.Any(host => host.Etcd.MissingMount is not null);
            return !HasQuorum || MayHaveLostData || hasDoubtfulMemberList || lacksDisk || IsDataDisputed || IsBehindCache;
        }
    }

    /// <summary>Whether the running cluster has no UID key, so that no record can show a break in its history.</summary>
    public bool IsUnmarked => HasQuorum && UidKeys.Count > 0 && !UidKeys.Values.Any(History.HasOwnUid);

    /// <summary>
    /// The copy with the highest revision above that of an unmarked cluster; null if there is none. It is the only sign of an empty start
    /// from before EtcdHa's first change. Damaged data with an unknown revision counts too.
    /// </summary>
    public DataCopy? CopyAhead
    {
        get
        {
            if (!IsUnmarked || ListVerdict.Is(MemberListDoubt.Disputed))
            {
                return null;
            }

            return FindCopyAbove(UidKeys.Values.Max(key => key.Revision));
        }
    }

    /// <summary>The older cluster in a member's own database, which a start would overwrite; null if the cluster has a quorum.</summary>
    public OlderClusterCopy? OlderCluster
        => HasQuorum ? null : Copies.OfType<OlderClusterCopy>().FirstOrDefault(copy => copy.Path == HostDatabase.PathOf(Topology));

    /// <summary>
    /// Whether the stopped cluster may have only the data from after an empty start. The step that stops such a cluster leaves a copy of
    /// the data directory, which also shows this if the older cluster is overwritten, or the database is too large to be scanned.
    /// </summary>
    public bool MayBeStoppedEmptied => OlderCluster is not null || (!HasQuorum && Copies.Any(IsCopyFromStop));

    /// <summary>
    /// The data that a start of the stopped cluster would pass over: <see cref="OlderCluster"/>, or the directory that would then be
    /// <see cref="CopyAhead"/>. Null if there is none.
    /// </summary>
    public DirectoryCopy? DirectoryAhead
    {
        get
        {
            if (OlderCluster is { } older)
            {
                return older;
            }

            bool isMarked = OwnHosts.Any(host => host.HasUidKey == true);
            if (HasQuorum || isMarked)
            {
                return null;
            }

            long? revision = Topology.Members.Max(LatestRevisionOn);
            return revision is null ? null : FindCopyAbove(revision.Value) as DirectoryCopy;
        }
    }

    /// <summary>Describes the data that the cluster serves.</summary>
    public string PresentData
    {
        get
        {
            long? revision = Break?.Revision ?? UidKeys.Values.Max(key => (long?)key.Revision);
            if (revision is null)
            {
                return "an unknown revision";
            }

            EtcdMember? member = UidKeys.Keys.FirstOrDefault(voter => UidKeys[voter].Revision == revision);
            if (member is not null && Served.TryGetValue(member.Name, out ServedData? data))
            {
                return data.ToString();
            }

            return string.Create(CultureInfo.InvariantCulture, $"revision {revision}");
        }
    }

    /// <summary>The restore that may have replaced this cluster; null if the cluster has a quorum, or nothing records one.</summary>
    public Successor? Successor
    {
        get
        {
            bool isRestoring = Hosts.Any(host => host.Restore is not null);
            if (HasQuorum || isRestoring || ClusterId is not { } id)
            {
                return null;
            }

            // A restore whose cluster has never run has the revision 0.
            IEnumerable<Timeline> inRecords = OwnRecords.Where(record => record.Revision > 0).Select(record => record.Timeline);
            IEnumerable<Timeline> inCopies = Copies.Where(MayBeFromRealRecovery).Select(copy => copy.Timeline).OfType<Timeline>();
            Timeline? later = inRecords.Concat(inCopies).FirstOrDefault(timeline => timeline.IsRestoredSince(id));
            if (later is null)
            {
                return null;
            }

            bool answers = View.Answers.Concat(Health).Any(row => row.ClusterId == later.ClusterId);
            return new(later, answers);
        }
    }

    private IEnumerable<ClusterRecord> OwnRecords => Hosts.SelectMany(host => host.Records).Where(record => record.Uid == Identity.Uid);

    /// <summary>
    /// Checks whether a copy is from a restore of this cluster that may have been a recovery rather than a rehearsal, because the
    /// hosts do not show that the cluster's own timeline went on.
    /// </summary>
    public bool MayBeFromRealRecovery(DataCopy copy)
    {
        if (copy.Relation != Relation.Elsewhere || History.Current is not { } current)
        {
            return false;
        }

        bool stillRuns = HasQuorum && Break is null;
        if (stillRuns)
        {
            return false;
        }

        Timeline? fork = copy.Timeline?.Lineage.FirstOrDefault(later => current.Is(later.Parent));
        if (fork is null)
        {
            return false;
        }

        bool hasRunOnOwnHost = Hosts.SelectMany(RevisionsOn).Any(known => known.Timeline?.Includes(fork) == true);
        if (hasRunOnOwnHost)
        {
            return true;
        }

        // A recovery from a backup also leaves hosts with a higher revision behind, but then most of them were lost.
        int hostsThatWentOn = Hosts.Count(host => RevisionsOn(host).Any(IsAfterFork));
        return hostsThatWentOn < Majority;

        bool IsAfterFork(KnownRevision known) => current.Is(known.Timeline) && known.Revision > fork.Revision;
    }

    /// <summary>Returns the revision that a member serves, or else has stored; null if it is unknown.</summary>
    public long? LatestRevisionOn(EtcdMember member)
        => UidKeys.GetValueOrDefault(member)?.Revision
            ?? Comparison.FirstOrDefault(row => row.Member == member)?.Revision
            ?? HostOf(member)?.Position?.Revision;

    /// <summary>Checks whether a member's data is known to differ from other members' data, and may be the correct one.</summary>
    public bool HasDisputedData(EtcdMember member) => DisputedSides.Any(side => side.Contains(member)) || KeepsLostData(member);

    /// <summary>Returns those of some members whose data is not known to exist outside them.</summary>
    public IEnumerable<EtcdMember> WithOnlyCopy(IReadOnlyList<EtcdMember> members)
    {
        EtcdMember[] others = [.. Voters.Except(members).Where(IsHealthy)];
        bool isClusterInDoubt = MayHaveLostData || ListVerdict.Is(MemberListDoubt.Disputed);
        bool areOthersTrusted = HasQuorum && others.Length > 0 && !isClusterInDoubt;
        long revisionOfOthers = others.Max(LatestRevisionOn) ?? 0;
        foreach (EtcdMember member in members)
        {
            long? revision = LatestRevisionOn(member);
            bool hasNoFiles = HostOf(member) is { ClusterId: null, Data.DatabaseSize: null };
            if (hasNoFiles || revision <= KnownRevision.Empty)
            {
                continue;
            }

            bool isAhead = !IsHealthy(member) && revision > revisionOfOthers;
            if (isAhead || !areOthersTrusted)
            {
                yield return member;
            }
        }
    }

    /// <summary>Checks whether a printed command has copied a member's data, and etcd has not run on that data since.</summary>
    public bool IsCopyFromStop(DataCopy copy)
    {
        if (copy is not DirectoryCopy directory || !OtherDatabase.IsAdvisedCopy(copy.Path))
        {
            return false;
        }

        HostFacts? host = HostOf(directory.Host);
        return host?.Position is not null && !host.Etcd.IsRunning && host.Position.Index == copy.Index;
    }

    /// <summary>A shared name or address only selects the copies to ask the operator about. It does not identify them.</summary>
    public bool SharesMember(DataCopy copy)
    {
        IReadOnlyList<EtcdSnapshotMember>? members = copy.Damaged?.Members ?? copy.StoredMembers;
        if (members is null)
        {
            return false;
        }

        if (members.Count == 0)
        {
            // The damage may have destroyed the member list.
            return copy.Damaged is not null || copy.IsSalvaged;
        }

        return members.Any(IsInTopology);
    }

    private IEnumerable<KnownRevision> RevisionsOn(HostFacts host)
    {
        IEnumerable<KnownRevision> inCopies = Copies.Where(copy => copy.IsOn(host.Member)).Select(c => c.Known).OfType<KnownRevision>();
        IEnumerable<ClusterRecord> records = host.Records.Where(record => record.Uid == Identity.Uid);
        return inCopies.Concat(records.Select(record => KnownRevision.Of(record, host.Member.Name)));
    }

    private DataCopy? FindCopyAbove(long revision)
    {
        // Without the UID key, nothing shows on which timeline the members' data is, so no copy can be placed relative to that data.
        KnownRevision present = new(revision, "the members' data", Timeline: null);
        return Copies.Where(CanShowEmptyStart)
            .Where(copy => CopyComparison.Compare(History, copy.Reliable?.WithoutTimeline(), present).MayBeBetter)
            .MaxBy(copy => copy.Revision);
    }

    private bool CanShowEmptyStart(DataCopy copy)
    {
        // EtcdHa's own backups name their timeline, so they show a loss as a break.
        bool isBareSnapshot = copy is SnapshotCopy { Backup: null, IsReadable: true };
        bool isUsableDirectory = copy is DirectoryCopy && (copy.IsReadable || copy.Damaged is not null);
        if (!isBareSnapshot && !isUsableDirectory)
        {
            return false;
        }

        if (!SharesMember(copy) || OtherDatabase.IsLeftOnPurpose(copy.Path))
        {
            return false;
        }

        // With a random token, a copy of this cluster would have been recognized by its member IDs.
        if (copy.Owner == Ownership.Unknown)
        {
            return !InitialClusterToken.IsRandom(Topology.InitialClusterToken);
        }

        return copy.Owner == Ownership.Ours;
    }

    private DataCopy WithRelation(DataCopy copy) => copy with { Relation = RankOf(copy).Relation };

    private (Relation Relation, int Depth, long Revision) RankOf(DataCopy copy)
        => copy.Known is null ? (Relation.Unknown, 0, 0) : History.RankOf(copy.Known);

    private IEnumerable<DataCopy> FindCopies()
    {
        IEnumerable<SavedSnapshot> inFolders = (Backups ?? []).Select(backup => new SavedSnapshot(backup.Snapshot, backup));
        IEnumerable<SavedSnapshot> snapshots = Snapshots.Concat(inFolders).DistinctBy(saved => saved.Content.Path);
        IEnumerable<HostFacts> withoutDisk = Hosts.Where(host => host.Etcd.MissingMount is not null && host.ClusterId is not null);
        return
        [
            .. Topology.Members.Select(FindMemberCopy).OfType<DataCopy>(),
            .. withoutDisk.Select(CopyBelowMountPoint),
            .. snapshots.Select(CopyOf),
            .. Hosts.SelectMany(ScheduledBackupsOn),
            .. Hosts.SelectMany(OtherDatabasesOn),
            .. Hosts.SelectMany(OlderClustersOn),
            .. UnusableFiles.Select(CopyOf),
        ];
    }

    private EtcdDataCopyKind KindOf(string path)
    {
        bool isInStagingFolder = Path.GetDirectoryName(Path.GetDirectoryName(path)) == Staged.Path;
        return isInStagingFolder ? EtcdDataCopyKind.UndoSnapshot : EtcdDataCopyKind.File;
    }

    // Returns null if the host is known to have no data.
    private DataCopy? FindMemberCopy(EtcdMember member)
    {
        MemberCopy copy = new(member, Topology.DataDir);
        if (HostOf(member) is not { } host)
        {
            return copy with { Problem = "the host was not inspected" };
        }

        if (host.Etcd.ReadFailure is { } failure)
        {
            return copy with { Problem = $"the data may be intact, but cannot be read now ({failure.Error})" };
        }

        if (NextStartRule.DataUnavailable(member.Name, Topology, member, host.Etcd) is not null)
        {
            return copy with { Problem = host.Etcd.MissingMount is null ? "etcd uses another directory" : "the disk is not mounted" };
        }

        VerifiedDatabase? verified = host.VerifiedOwn(Topology);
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

        bool isOwn = HasOwnData(host) && !IsForeign(member);
        KnownRevision? known = RevisionOf(host) ?? ServedRevisionOf(member);
        copy = copy with
        {
            Known = isOwn ? known : known?.WithoutTimeline(),
            Index = host.Position?.Index,
            Keys = Served.GetValueOrDefault(member.Name)?.Keys,
            Owner = isOwn ? Ownership.Ours : OwnerOf(host),
            Integrity = IntegrityOf(host, known),
            Problem = ProblemOf(host, isOwn, known),
        };
        return WithDamage(copy, verified, isOwn ? TimelineOf(host) : null, hasLog);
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
        bool hasClusterHadData = !HasQuorum && History.HighestServed > KnownRevision.Empty;
        if (known?.Revision <= KnownRevision.Empty && (HasStartedEmpty(host) || hasClusterHadData))
        {
            return "the member has started again empty";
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
        string ownPath = HostDatabase.PathOf(Topology);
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

            bool isOwn = path == ownPath && HasOwnData(host);
            Timeline? timeline = isOwn ? TimelineOf(host) : null;
            yield return new(host.Member, path)
            {
                Damaged = database with { Damage = "an older cluster, on free pages" },
                Integrity = EtcdDataCopyIntegrity.Damaged,
                Known = database.Revision is { } revision ? new(revision, path, timeline) : null,
                Owner = isOwn ? Ownership.Ours : Ownership.Unknown,
            };
        }
    }

    private DirectoryCopy CopyBelowMountPoint(HostFacts host) => new(host.Member, Topology.DataDir)
    {
        Known = (RevisionOf(host) ?? ServedRevisionOf(host.Member))?.WithoutTimeline(),
        Keys = Served.GetValueOrDefault(host.Member.Name)?.Keys,
        Problem = "etcd wrote this data without its disk",
    };

    private KnownRevision? ServedRevisionOf(EtcdMember member)
    {
        if (!UidKeys.TryGetValue(member, out UidKey? key))
        {
            return null;
        }

        // A member that has kept the UID key while others have lost it still has the data from before the break.
        string source = $"the data of {member}";
        if (History.HasOwnUid(key) && !UidKeys.Values.All(History.HasOwnUid))
        {
            return new(key.Revision, source, History.Current) { HasUidKey = true };
        }

        return new(key.Revision, source, Break?.Timeline ?? History.Current);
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
            Owner = OwnerOf(saved),
            Integrity = IntegrityOf(content, isOnWorkstation: copy is FileCopy),
            Problem = ProblemOf(saved),
        };
    }

    // Only a snapshot of this cluster has a place among its timelines.
    private KnownRevision RevisionInHistory(SavedSnapshot saved)
        => OwnerOf(saved) == Ownership.Ours ? RevisionOf(saved) : saved.Revision.WithoutTimeline();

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

    private string? ProblemOf(SavedSnapshot saved)
    {
        if (saved.Content.Integrity == EtcdSnapshotIntegrity.Invalid)
        {
            return string.Join("; ", saved.Content.Findings);
        }

        if (saved.Backup is { IsVerified: false } && !Snapshots.Contains(saved))
        {
            return "the backup is not verified. Check it with Test-EtcdSnapshot";
        }

        return null;
    }

    private IEnumerable<ScheduledBackupCopy> ScheduledBackupsOn(HostFacts host)
    {
        foreach (ScheduledBackup backup in host.Backups)
        {
            Ownership owner = Identity.Owns(ClusterIdentity.Of(backup));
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
        Timeline? timeline = database.ClusterId is { } id ? History.Tree.OnlyOneWith(id) : null;
        if (timeline is not null && (OwnerOf(saved) == Ownership.Ours || IsRestoredSince(timeline.ClusterId)))
        {
            known = known with { Timeline = timeline };
        }

        DataCopy copy = WithContent(new DirectoryCopy(host, content.Path) { Outline = content }, saved);
        return WithDamage(copy with { Known = known }, verified, known.Timeline, hasLog);
    }
}
