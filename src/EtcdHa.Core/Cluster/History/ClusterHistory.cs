using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.History;

/// <summary>How a copy of the data is related to the cluster's timeline. A later value is a better source for a restore.</summary>
internal enum Relation
{
    /// <summary>The copy is from another branch with the same UID, such as a rehearsal.</summary>
    Elsewhere,

    /// <summary>Nothing records how the copy's timeline is related to the cluster's.</summary>
    Unknown,

    /// <summary>The copy was made after a break, and the operator has not chosen that data.</summary>
    AfterBreak,

    /// <summary>The copy is from an ancestor, but has writes that a restore has discarded since.</summary>
    RolledBack,

    /// <summary>The copy is from the cluster's timeline, or from an ancestor.</summary>
    History,
}

/// <summary>
/// The timelines and revisions that one cluster UID is known to have had. Within a timeline, a higher revision is newer data, whatever the
/// clock or a majority says. Revisions of different timelines are not compared to choose data.
/// </summary>
internal sealed partial record ClusterHistory(ClusterIdentity Cluster)
{
    private IReadOnlyList<KnownRevision> Revisions { get; init; } = [];

    /// <summary>The cluster's timeline, without an open break; null if unknown. Copies are ranked by their relation to it.</summary>
    public Timeline? Current { get; init; }

    public TimelineTree Tree => new(KnownTimelines.Append(Current));

    /// <summary>The highest revision in <see cref="Current"/>; null if none is known.</summary>
    public long? Highest => Current is null ? null : On(Current).Where(known => !HasLostKey(known)).Max(known => (long?)known.Revision);

    /// <summary>The highest revision that the cluster's clients may have seen; 0 if none is known.</summary>
    public long HighestServed => Revisions.Where(known => RelationOf(known) != Relation.Elsewhere).Max(known => (long?)known.Revision) ?? 0;

    private IEnumerable<Timeline> KnownTimelines => Revisions.Select(known => known.Timeline).OfType<Timeline>();

    /// <param name="staged">The record in the staging folder, if any.</param>
    public static ClusterHistory Of(
        ClusterIdentity cluster, ClusterRecord? staged,
        IEnumerable<(EtcdMember Member, IReadOnlyList<ClusterRecord> Records, IReadOnlyList<ScheduledBackup> Backups)> hosts)
    {
        ClusterHistory history = new(cluster);
        if (staged is not null)
        {
            history = history.With("the staging folder", [staged]);
        }

        foreach (var host in hosts)
        {
            history = history.With(host.Member, host.Backups).With(host.Member.Name, host.Records);
        }

        return history;
    }

    /// <summary>
    /// Sorts the backups of one cluster for a list, with the newest data first. If several timelines may still be running, the list starts
    /// with the one that has the latest backup. Within a timeline, the time decides only between equal revisions.
    /// </summary>
    public static IEnumerable<T> BestFirst<T>(IEnumerable<T> backups, Func<T, KnownRevision> revision, Func<T, DateTimeOffset> time)
    {
        (T Backup, KnownRevision Copy)[] all = [.. backups.Select(backup => (backup, revision(backup)))];
        ClusterHistory history = new ClusterHistory(new ClusterIdentity(Uid: null)).With(all.Select(item => item.Copy));
        history = history with { Current = history.Tree.Heads.MaxBy(LastBackupOf) };
        return all.OrderByDescending(item => (history.RankOf(item.Copy), time(item.Backup))).Select(item => item.Backup);

        DateTimeOffset? LastBackupOf(Timeline head)
            => all.Where(item => head.Is(item.Copy.Timeline?.WithoutOpenBreak) || head.Is(item.Copy.Timeline))
                .Max(item => (DateTimeOffset?)time(item.Backup));
    }

    public ClusterHistory With(IEnumerable<KnownRevision> revisions) => this with { Revisions = [.. Revisions, .. revisions] };

    /// <summary>Adds the cluster's own records.</summary>
    /// <param name="place">A member's name, or the staging folder.</param>
    public ClusterHistory With(string place, IEnumerable<ClusterRecord> records)
        => With(records.Where(record => record.Uid == Cluster.Uid).Select(record => KnownRevision.Of(record, place)));

    /// <summary>Adds the cluster's own scheduled backups.</summary>
    public ClusterHistory With(EtcdMember host, IEnumerable<ScheduledBackup> backups)
        => With(backups.Where(b => Cluster.Owns(ClusterIdentity.Of(b)) == Ownership.Ours).Select(b => KnownRevision.Of(b, host)));

    /// <summary>Adds the cluster's own backups.</summary>
    public ClusterHistory With(IEnumerable<EtcdBackup> backups)
        => With(backups.Where(b => Cluster.Owns(ClusterIdentity.Of(b)) == Ownership.Ours).Select(KnownRevision.Of));

    /// <summary>Sets <see cref="Current"/> to the last timeline that is recorded for the cluster with an ID.</summary>
    /// <param name="followsRestores">Whether to follow the restores in the backups, because too few hosts are left to know of them.</param>
    public ClusterHistory At(string? clusterId, bool followsRestores = false)
    {
        if (clusterId is null)
        {
            return this;
        }

        Timeline recorded = LatestTimeline(clusterId, revision: null).WithoutOpenBreak;
        if (!followsRestores)
        {
            return this with { Current = recorded };
        }

        // Between several timelines, only the operator chooses.
        Timeline[] heads = [.. Tree.HeadsFrom(recorded.ClusterId)];
        return this with { Current = heads.Length == 1 ? heads[0] : recorded };
    }

    public Relation RelationOf(KnownRevision copy)
    {
        if (copy.Timeline is not { } timeline || Current is null)
        {
            return Relation.Unknown;
        }

        if (Current.Includes(timeline) && !HasLostKey(copy))
        {
            return IsRolledBack(copy) ? Relation.RolledBack : Relation.History;
        }

        if (Current.Includes(timeline.WithoutOpenBreak))
        {
            return Relation.AfterBreak;
        }

        // The cluster's own data counts even if its timeline is not recorded, as after a restore by hand.
        if (copy.IsFromCluster)
        {
            return Relation.History;
        }

        return timeline.Lineage.Any(Current.Includes) ? Relation.Elsewhere : Relation.Unknown;
    }

    /// <summary>Returns the key by which copies of the data are sorted. The best copy has the highest key.</summary>
    public (Relation Relation, int Depth, long Revision) RankOf(KnownRevision copy)
    {
        Relation relation = RelationOf(copy);
        if (Current is null || relation < Relation.RolledBack)
        {
            return (relation, 0, copy.Revision);
        }

        // A member's data on a timeline that nothing has recorded ranks like data of the current timeline.
        Timeline place = Current.Lineage.FirstOrDefault(timeline => timeline.Is(copy.Timeline)) ?? Current;
        return (relation, place.Depth, copy.Revision);
    }

    /// <summary>Returns the timeline that a restore's snapshot is from: the parent of the restored cluster, or an ancestor.</summary>
    /// <param name="recorded">The timeline that the snapshot names; null if it names none.</param>
    /// <param name="revision">The snapshot's revision.</param>
    public Timeline SourceOf(Timeline parent, Timeline? recorded, long revision)
    {
        if (parent.Lineage.FirstOrDefault(timeline => timeline.Is(recorded)) is { } named)
        {
            return named;
        }

        // A restore bumps the revision, so the snapshot cannot be from a timeline that began a whole bump above it.
        return parent.Lineage.First(timeline => !BeganAbove(timeline));

        bool BeganAbove(Timeline timeline)
        {
            if (!timeline.IsRestore || revision <= 0)
            {
                return false;
            }

            long? lowest = On(timeline).Where(known => known.Revision > 0).Min(known => (long?)known.Revision);
            return lowest >= revision + ClusterRecord.MinimumBump;
        }
    }

    /// <summary>Checks whether a member's data has the UID key with this cluster's UID. Any UID counts while that is unknown.</summary>
    public bool HasOwnUid(UidKey answer) => answer.Uid is not null && (Cluster.Uid is null || answer.Uid == Cluster.Uid);

    private IEnumerable<KnownRevision> On(Timeline timeline) => Revisions.Where(known => timeline.Is(known.Timeline));

    // Follows the data back through the sources of the restores. A timeline that this path skips has been discarded as a whole.
    private bool IsRolledBack(KnownRevision copy)
    {
        Timeline? later = Current;
        while (later is not null && !later.Is(copy.Timeline))
        {
            // The revision of a restore's timeline is that of the restore's source.
            bool wasRestoredFromOlderData = later.IsRestore && later.Revision < copy.Revision;
            if (wasRestoredFromOlderData)
            {
                return true;
            }

            later = later.Source;
        }

        return later is null;
    }

    // Such a copy was made after a break, although nothing had recorded the break yet.
    private bool HasLostKey(KnownRevision copy)
    {
        if (copy.HasUidKey != false || copy.Timeline is null || copy.Timeline.IsOpen)
        {
            return false;
        }

        return On(copy.Timeline).Any(earlier => earlier.HasUidKey == true && earlier.Revision <= copy.Revision);
    }
}
