using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.History;

/// <summary>A break in the history of a running cluster: a loss of data, or a rollback on purpose.</summary>
/// <param name="Timeline">The timeline that began with the break.</param>
/// <param name="Revision">The cluster's current revision.</param>
/// <param name="HasOldData">Whether the cluster has an older state of its data, rather than data that was written since the break.</param>
internal sealed record TimelineBreak(Timeline Timeline, string Evidence, long Revision, bool HasOldData);

// Finds the timeline of a running cluster. Scripts/timeline.sh applies the same rules on the hosts, and TimelineCases tests both.
internal sealed partial record ClusterHistory
{
    /// <summary>Returns the break that most members show; null if there is none.</summary>
    /// <param name="members">The answers of the healthy voters. They must have been read after everything else in this history.</param>
    public TimelineBreak? BreakOf(string? clusterId, IReadOnlyDictionary<EtcdMember, UidKey> members)
    {
        if (clusterId is null)
        {
            return null;
        }

        // A member that has kept the key shows that it existed, even without any record.
        Timeline accepted = LatestTimeline(clusterId, revision: null).WithoutOpenBreak;
        IEnumerable<KnownRevision> withKey = members.Where(member => HasOwnUid(member.Value))
            .Select(member => new KnownRevision(0, $"the member {member.Key}", accepted) { HasUidKey = true });
        ClusterHistory history = this with { Revisions = [.. withKey, .. Revisions] };

        TimelineBreak[] breaks = [.. members.Values.Select(member => history.BreakOf(clusterId, member)).OfType<TimelineBreak>()];
        bool isShownByMost = 2 * breaks.Length > members.Count;
        return isShownByMost ? breaks.MaxBy(found => found.Timeline.Number) : null;
    }

    /// <summary>Returns the timeline that a member is on. It is open if the member shows a break.</summary>
    /// <param name="revision">Null if the member has no leader. Its revision then shows nothing, because it may lag behind.</param>
    public Timeline TimelineOf(string clusterId, bool hasKey, long? revision)
    {
        Timeline latest = revision is null ? LastWith(clusterId) ?? new(clusterId) : LatestTimeline(clusterId, revision);
        bool isSameId = latest.ClusterId == clusterId;
        bool hadKey = On(latest).Any(known => known.HasUidKey == true);
        int? lastNumber = LastNumberOf(clusterId);
        int nextNumber = (lastNumber ?? 0) + 1;

        // The two differ only if the latest timeline is an open break.
        long reachedOnAccepted = HighestOn(latest.WithoutOpenBreak, hasKey)?.Revision ?? 0;
        long reachedOnLatest = HighestOn(latest, hasKey)?.Revision ?? 0;

        // The revision also catches up by itself. The earlier data is back only if its key is, or if a restore has bumped the revision.
        bool mayHaveCaughtUp = (latest.IsOpen && hadKey) || (!isSameId && lastNumber is not null);
        bool isBumpedAboveLatest = revision >= reachedOnLatest + ClusterRecord.MinimumBump;
        bool hasEarlierData = hasKey && revision >= reachedOnAccepted && (!mayHaveCaughtUp || isBumpedAboveLatest);
        if (!hasEarlierData)
        {
            bool hasGoneBack = revision < reachedOnLatest;
            bool hasLostKey = hadKey && !hasKey;
            if (isSameId && !hasGoneBack && !hasLostKey)
            {
                return latest;
            }

            return latest.Next(clusterId, nextNumber, TimelineOrigin.Break, reachedOnAccepted);
        }

        // The earlier data under another cluster ID shows a restore by hand.
        if (latest.WithoutOpenBreak.ClusterId != clusterId)
        {
            int firstFreeNumber = lastNumber is null ? 0 : nextNumber;
            return latest.Next(clusterId, isSameId ? latest.Number : firstFreeNumber, TimelineOrigin.Restore, revision: 0);
        }

        // A restore by hand can keep the cluster ID, so that only its bump shows it. The bump that began the timeline does not count.
        long start = latest.WithoutOpenBreak.IsRestore ? latest.WithoutOpenBreak.Revision : 0;
        bool isBumped = reachedOnAccepted > start && revision >= reachedOnAccepted + ClusterRecord.MinimumBump;
        if (isSameId && isBumped)
        {
            return latest.Next(clusterId, nextNumber, TimelineOrigin.Restore, revision: 0);
        }

        return latest.WithoutOpenBreak;
    }

    /// <summary>
    /// Checks whether the hosts, which run with one cluster ID, have gone back to a time before the restore that created another ID.
    /// </summary>
    public bool IsBefore(string clusterId, string laterId)
    {
        Timeline? own = LastWith(clusterId);
        if (HasHadId(own, laterId))
        {
            return false;
        }

        if (HasHadId(LastWith(laterId), clusterId))
        {
            return true;
        }

        // A restore records the ID that it replaces, so hosts that came after the other ID would know of it.
        return own is not null && On(own).Any(ShowsClusterRunning);

        static bool HasHadId(Timeline? last, string id) => last is not null && last.Lineage.Any(timeline => timeline.ClusterId == id);
    }

    // The record of a restore whose cluster has never run has the revision 0.
    private static bool ShowsClusterRunning(KnownRevision known) => known.IsFromCluster && known.Revision > 0;

    private TimelineBreak? BreakOf(string clusterId, UidKey member)
    {
        bool hasKey = HasOwnUid(member);
        Timeline timeline = TimelineOf(clusterId, hasKey, member.Revision);
        if (!timeline.IsOpen)
        {
            return null;
        }

        KnownRevision? reached = HighestOn(timeline.WithoutOpenBreak, hasKey);
        if (reached is not null && member.Revision < reached.Revision)
        {
            return new(timeline, DescribeLowerRevision(member.Revision, reached), member.Revision, HasOldData: hasKey);
        }

        return new(timeline, DescribeOtherEvidence(clusterId, timeline.WithoutOpenBreak, hasKey), member.Revision, HasOldData: false);
    }

    private string DescribeLowerRevision(long revision, KnownRevision reached)
    {
        string alone = IsContradicted(reached, revision) ? " alone" : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"it is at revision {revision}, but had reached revision {reached.Revision} according to {reached.Source}{alone}");
    }

    private string DescribeOtherEvidence(string clusterId, Timeline beforeBreak, bool hasKey)
    {
        if (!hasKey && On(beforeBreak).FirstOrDefault(known => known.HasUidKey == true) is { } withKey)
        {
            return $"it lacks the key {ClusterUid.Key}, which {withKey.Source} shows to have existed";
        }

        if (Revisions.FirstOrDefault(known => IsBreakOf(beforeBreak, known.Timeline)) is { } witness)
        {
            return $"it was below an earlier revision or lacked the key {ClusterUid.Key}, as {witness.Source} shows";
        }

        return $"it runs with the cluster ID {clusterId}, but a restore has replaced that ID with {beforeBreak.ClusterId}";
    }

    private static bool IsBreakOf(Timeline parent, [NotNullWhen(true)] Timeline? timeline)
        => timeline is not null && timeline.IsOpen && parent.Is(timeline.Parent);

    // Whether one place has the only evidence of a higher revision, although other places have records of the same timeline.
    private bool IsContradicted(KnownRevision highest, long revision)
    {
        KnownRevision[] others = [.. Revisions.Where(known => known.Source != highest.Source && known.Revision > 0)];
        return others.Length > 1 && others.All(known => known.Timeline?.Is(highest.Timeline) == true && known.Revision <= revision);
    }

    // Returns null if no timeline has the ID.
    private int? LastNumberOf(string clusterId) => KnownTimelines.SelectMany(timeline => timeline.Lineage)
        .Where(timeline => timeline.ClusterId == clusterId)
        .Max(timeline => (int?)timeline.Number);

    // Of two records of one timeline, the one with the answered break, and then the one with the longer past, knows more.
    private Timeline? LastWith(string clusterId) => KnownTimelines
        .Where(timeline => timeline.ClusterId == clusterId)
        .MaxBy(timeline => (timeline.Number, !timeline.IsOpen, timeline.Depth));

    // Returns the last timeline with the ID, unless the cluster's own records have a later one with another ID.
    private Timeline LatestTimeline(string clusterId, long? revision)
    {
        Timeline? own = LastWith(clusterId);
        KnownRevision? later = Revisions.Where(ShowsClusterRunning).Where(IsLater).MaxBy(known => (known.Timeline?.Depth, known.Revision));
        return later?.Timeline ?? own ?? new(clusterId);

        bool IsLater(KnownRevision known)
        {
            if (known.Timeline is not { } other || other.ClusterId == clusterId)
            {
                return false;
            }

            if (own is null)
            {
                return true;
            }

            if (own.Includes(other.WithoutOpenBreak))
            {
                return false;
            }

            // If neither timeline descends from the other, only the revision shows that the member has gone back.
            return other.Includes(own.WithoutOpenBreak) || known.Revision > revision;
        }
    }

    // Returns the highest revision that a timeline is known to have reached; null if none is known.
    private KnownRevision? HighestOn(Timeline timeline, bool memberHasKey)
    {
        // A member that has the key may have got it after a loss that only a copy without the key shows.
        List<KnownRevision> revisions = [.. On(timeline).Where(known => memberHasKey || !HasLostKey(known))];

        // A break records the highest revision of its parent.
        foreach (KnownRevision known in Revisions)
        {
            if (IsBreakOf(timeline, known.Timeline))
            {
                revisions.Add(known with { Revision = known.Timeline.Revision, Timeline = timeline });
            }
        }

        if (timeline.Origin is TimelineOrigin.Restore or TimelineOrigin.Fork)
        {
            revisions.Add(new(timeline.Revision, "the record of its restore", timeline));
        }

        return revisions.MaxBy(known => known.Revision);
    }
}
