using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.History;

/// <summary>The timelines of one cluster UID that some records and backups name, with their ancestors.</summary>
internal sealed class TimelineTree
{
    private readonly Timeline[] _accepted;
    private readonly Timeline[] _open;

    public TimelineTree(IEnumerable<Timeline?> known)
    {
        Timeline[] all = [.. known.OfType<Timeline>().Distinct().SelectMany(timeline => timeline.Lineage)];

        // Of several records of one timeline, the one with the longest past knows the most.
        var byName = all.Where(timeline => !timeline.IsOpen).GroupBy(timeline => timeline.Name);
        _accepted = [.. byName.Select(records => records.OrderByDescending(timeline => timeline.Depth).First())];
        _open = [.. all.Where(timeline => !_accepted.Any(timeline.Is)).DistinctBy(timeline => timeline.Name)];
    }

    /// <summary>The timelines that began with a break, and whose data the operator has not chosen.</summary>
    public IReadOnlyList<Timeline> Open => _open;

    /// <summary>The timelines that no restore has stopped and no kept break has replaced. Each may still have a running cluster.</summary>
    public IEnumerable<Timeline> Heads => _accepted.Where(timeline => !_accepted.Any(later => Ends(later, timeline)));

    /// <summary>Returns the heads to which a cluster ID leads through the restores that stopped their parent.</summary>
    public IEnumerable<Timeline> HeadsFrom(string clusterId) => Heads.Where(head => Continues(head, clusterId));

    /// <summary>
    /// Returns the timeline of data of which only the cluster ID is known; null unless the ID has exactly one accepted timeline.
    /// </summary>
    public Timeline? OnlyOneWith(string clusterId)
    {
        Timeline[] withId = [.. _accepted.Where(timeline => timeline.ClusterId == clusterId)];
        return withId.Length == 1 ? withId[0] : null;
    }

    private static bool Ends(Timeline later, Timeline timeline)
    {
        bool hasStoppedIt = timeline.Is(later.Parent) && later.Origin != TimelineOrigin.Fork;
        bool hasTakenItsId = later.ClusterId == timeline.ClusterId && later.Number > timeline.Number;
        return hasStoppedIt || hasTakenItsId;
    }

    private static bool Continues(Timeline head, string clusterId)
    {
        foreach (Timeline timeline in head.Lineage)
        {
            if (timeline.ClusterId == clusterId)
            {
                return true;
            }

            // A fork has left its parent running, so it does not continue the parent.
            if (timeline.Origin == TimelineOrigin.Fork)
            {
                return false;
            }
        }

        return false;
    }
}
