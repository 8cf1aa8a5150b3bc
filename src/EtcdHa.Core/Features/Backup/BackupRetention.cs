using System.Globalization;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Decides which backups are kept.</summary>
/// <param name="Last">The number of backups with the highest revisions to keep. At least one is always kept.</param>
/// <param name="Hourly">The number of hours whose newest backup is kept. Hours without a backup are not counted.</param>
/// <param name="Daily">The same for days in UTC.</param>
/// <param name="Weekly">The same for ISO weeks in UTC.</param>
internal sealed record BackupRetention(int Last, int Hourly, int Daily, int Weekly)
{
    /// <summary>Groups backups by cluster, and sorts each group so that the newest data comes first, and salvaged data last.</summary>
    public static IEnumerable<EtcdBackup[]> ByCluster(IEnumerable<EtcdBackup> backups) =>
        from backup in backups
        group backup by ClusterIdentity.Of(backup).Name into cluster
        orderby cluster.Max(b => b.Time) descending
        select ClusterHistory.BestFirst(cluster, KnownRevision.Of, b => b.Time).OrderBy(b => b.Snapshot.IsSalvaged).ToArray();

    /// <summary>
    /// Returns the backups that the retention policy does not keep. The backups of each timeline are counted separately, and the intact one
    /// with the highest revision is always kept. All are kept if none is intact. Scripts/backup-retention.sh has the same rules.
    /// A salvaged backup is neither counted nor deleted.
    /// </summary>
    /// <param name="isIntact">Checks whether a backup that was verified earlier is still intact.</param>
    public IReadOnlyList<EtcdBackup> SelectForDeletion(IReadOnlyList<EtcdBackup> backups, Func<EtcdBackup, bool> isIntact)
    {
        Dictionary<string, bool> known = [];
        List<EtcdBackup> outdated = [];
        foreach (EtcdBackup[] cluster in ByCluster(backups.Where(backup => !backup.Snapshot.IsSalvaged)))
        {
            ILookup<string?, EtcdBackup> timelines = cluster.ToLookup(backup => KnownRevision.Of(backup).Timeline?.Name);
            string[] surplus = [.. SurplusBreaks(cluster, timelines)];
            foreach (IGrouping<string?, EtcdBackup> timeline in timelines)
            {
                // The second list has only the backups with a leader, so that the others cannot displace them.
                EtcdBackup[] withLeader = [.. timeline.Where(backup => backup.HasLeader)];
                IEnumerable<EtcdBackup> kept = KeptOf([.. timeline], IsReliable).Concat(KeptOf(withLeader, IsReliable));
                outdated.AddRange(surplus.Contains(timeline.Key) ? timeline : timeline.Except(kept));
            }
        }

        return outdated;

        bool IsReliable(EtcdBackup backup)
        {
            if (!known.TryGetValue(backup.Path, out bool isReliable))
            {
                isReliable = backup.IsVerified && isIntact(backup);
                known[backup.Path] = isReliable;
            }

            return isReliable;
        }
    }

    // Returns the ended timelines that began with an unanswered break, except for a few. Each wipe of a node starts one.
    private static IEnumerable<string> SurplusBreaks(EtcdBackup[] cluster, ILookup<string?, EtcdBackup> timelines)
    {
        Timeline[] all = [.. cluster.Select(backup => KnownRevision.Of(backup).Timeline).OfType<Timeline>()];
        return new TimelineTree(all).Open
            .Where(open => all.Any(later => later.ClusterId == open.ClusterId && later.Number > open.Number))
            .OrderByDescending(open => (timelines[open.Name].Max(backup => backup.Revision), open.Number))
            .GroupBy(open => open.ClusterId).SelectMany(sameId => sameId.Skip(BackupScript.KeptBreaks)).Select(open => open.Name);
    }

    private EtcdBackup[] KeptOf(EtcdBackup[] backups, Func<EtcdBackup, bool> isReliable)
    {
        int last = Math.Max(1, Last);
        if (backups.Length <= last || backups.FirstOrDefault(isReliable) is not { } best)
        {
            return backups;
        }

        return
        [
            best,
            .. backups.Take(last),
            .. NewestOfEach(Hourly, time => time.ToString("yyyy-MM-dd HH", CultureInfo.InvariantCulture)),
            .. NewestOfEach(Daily, time => time.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)),
            .. NewestOfEach(Weekly, time => $"{ISOWeek.GetYear(time)}-{ISOWeek.GetWeekOfYear(time)}"),
        ];

        // Prefers the newest intact backup of each period. Otherwise a damaged backup could be kept while intact ones are deleted.
        IEnumerable<EtcdBackup> NewestOfEach(int count, Func<DateTime, string> period)
            => backups.GroupBy(b => period(b.Time.UtcDateTime)).Take(count).Select(g => g.Count() == 1 ? g.First()
                : g.FirstOrDefault(isReliable) ?? g.FirstOrDefault(b => b.IsVerified) ?? g.First());
    }
}
