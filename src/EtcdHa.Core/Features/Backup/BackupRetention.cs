using System.Globalization;
using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Decides which backups are kept.</summary>
/// <param name="Last">The number of backups with the highest revisions to keep. At least one is always kept.</param>
/// <param name="Hourly">The number of hours whose newest backup is kept. Hours without a backup are not counted.</param>
/// <param name="Daily">The same for days in UTC.</param>
/// <param name="Weekly">The same for ISO weeks in UTC.</param>
internal sealed record BackupRetention(int Last, int Hourly, int Daily, int Weekly)
{
    /// <summary>A backup from the future was taken with a wrong clock, so it is not the cluster's last backup.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;

    /// <summary>Groups backups by cluster, and sorts each group so that the newest data comes first.</summary>
    public static IEnumerable<EtcdBackup[]> ByCluster(IEnumerable<EtcdBackup> backups) =>
        from backup in backups
        group backup by ClusterIdentity.Of(backup).Name into cluster
        orderby cluster.Max(b => b.Time) descending
        select ClusterHistory.BestFirst(cluster, KnownRevision.Of, b => b.Time).ToArray();

    /// <summary>
    /// Returns the backups that the retention policy does not keep. The backups of each cluster ID are counted separately, and the intact
    /// one with the highest revision is always kept. All are kept if none is intact, or while the cluster has lost data.
    /// </summary>
    /// <param name="isIntact">Checks whether a backup that was verified earlier is still intact.</param>
    /// <param name="warn">Receives a warning for each cluster that has lost data.</param>
    public IReadOnlyList<EtcdBackup> SelectForDeletion(
        IReadOnlyList<EtcdBackup> backups, Func<EtcdBackup, bool> isIntact, Action<string> warn)
    {
        List<EtcdBackup> outdated = [];
        foreach (EtcdBackup[] cluster in ByCluster(backups))
        {
            if (ShowingDataLoss(cluster, backups) is { } late)
            {
                warn($"No backup of {late.Cluster} is removed, because {late.Path} lacks data that the cluster had before. "
                    + "Run Get-EtcdCluster with -BackupPath.");
                continue;
            }

            outdated.AddRange(cluster.GroupBy(b => b.ClusterId).SelectMany(same => SelectForDeletionInCluster([.. same], isIntact)));
        }

        return outdated;
    }

    // Returns the cluster's last backup with a leader if it lacks earlier data. An accepted loss continues with the same ID and a new UID.
    private EtcdBackup? ShowingDataLoss(EtcdBackup[] cluster, IEnumerable<EtcdBackup> all)
    {
        // A backup that has the snapshot of another cluster is not in the group, but still shows that this cluster has lost data.
        IEnumerable<EtcdBackup> marked = all.Where(b => b.IsAfterDataLoss && b.ClusterUid == ClusterIdentity.Of(cluster[0]).Name);
        if (cluster.Concat(marked).Where(b => b.HasLeader && b.Time < Now.AddHours(1)).MaxBy(b => b.Time) is not { } last)
        {
            return null;
        }

        bool isLossAccepted =
            all.Any(b => b.ClusterId == last.ClusterId && b.Time > last.Time && b.ClusterUid != (last.ClusterUid ?? b.ClusterUid));
        if (isLossAccepted)
        {
            return null;
        }

        KnownRevision revision = KnownRevision.Of(last);
        bool isBehind = cluster.Any(b => b.ClusterId == last.ClusterId && KnownRevision.Of(b).Revision > revision.Revision);
        ClusterHistory history = new ClusterHistory(new(Uid: null)).With(cluster.Select(KnownRevision.Of));
        return isBehind || history.IsAfterLoss(revision) ? last : null;
    }

    private EtcdBackup[] SelectForDeletionInCluster(EtcdBackup[] backups, Func<EtcdBackup, bool> isIntact)
    {
        Dictionary<string, bool> known = [];
        EtcdBackup[] older = [.. backups.Skip(Math.Max(1, Last))];
        if (older.Length == 0 || Array.Find(backups, IsReliable) is not { } newest)
        {
            return [];
        }

        return
        [
            .. older.Where(b => b != newest)
                .Except(NewestOfEach(Hourly, time => time.ToString("yyyy-MM-dd HH", CultureInfo.InvariantCulture)))
                .Except(NewestOfEach(Daily, time => time.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)))
                .Except(NewestOfEach(Weekly, time => $"{ISOWeek.GetYear(time)}-{ISOWeek.GetWeekOfYear(time)}")),
        ];

        bool IsReliable(EtcdBackup backup)
        {
            if (!known.TryGetValue(backup.Path, out bool isReliable))
            {
                isReliable = backup.IsVerified && isIntact(backup);
                known[backup.Path] = isReliable;
            }

            return isReliable;
        }

        // Prefers the newest intact backup of each period. Otherwise a damaged backup could be kept while intact ones are deleted.
        IEnumerable<EtcdBackup> NewestOfEach(int count, Func<DateTime, string> period)
            => backups.GroupBy(b => period(b.Time.UtcDateTime)).Take(count).Select(g => g.Count() == 1 ? g.First()
                : g.FirstOrDefault(IsReliable) ?? g.FirstOrDefault(b => b.IsVerified) ?? g.First());
    }
}
