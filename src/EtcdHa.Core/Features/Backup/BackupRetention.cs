using System.Globalization;

namespace EtcdHa.Core.Features.Backup;

/// <summary>The retention policy, which decides which backups are kept.</summary>
/// <param name="Last">The number of most recent backups to keep. At least one is always kept.</param>
/// <param name="Hourly">The number of hourly backups to keep. An hourly backup is the newest backup of one hour. Hours without a backup are
/// not counted.</param>
/// <param name="Daily">The number of daily backups to keep. A daily backup is the newest backup of one day in UTC.</param>
/// <param name="Weekly">The number of weekly backups to keep. A weekly backup is the newest backup of one ISO week in UTC.</param>
internal sealed record BackupRetention(int Last, int Hourly, int Daily, int Weekly)
{
    /// <summary>
    /// Returns the backups that the retention policy does not keep. The backups of each cluster are evaluated separately. A cluster's
    /// newest intact backup is always kept. If a cluster has no intact backup, all of its backups are kept.
    /// </summary>
    /// <param name="isIntact">A function that checks whether a previously verified backup is still intact.</param>
    public IReadOnlyList<EtcdBackup> SelectForDeletion(IEnumerable<EtcdBackup> backups, Func<EtcdBackup, bool> isIntact)
        => [.. backups.OrderByDescending(b => (b.Time, b.Revision)).GroupBy(b => b.ClusterId)
            .SelectMany(g => SelectForDeletionInCluster([.. g], isIntact))];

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
            => known.TryGetValue(backup.Path, out bool found) ? found : known[backup.Path] = backup.IsVerified && isIntact(backup);

        // Picks one backup to keep for each period (hour, day or week). If a period has several backups, this function picks the newest
        // backup that still passes an integrity check. Without the check, a damaged backup could be kept while the intact backups of that
        // period are deleted.
        IEnumerable<EtcdBackup> NewestOfEach(int count, Func<DateTime, string> period)
            => backups.GroupBy(b => period(b.Time.UtcDateTime)).Take(count).Select(g => g.Count() == 1 ? g.First()
                : g.FirstOrDefault(IsReliable) ?? g.FirstOrDefault(b => b.IsVerified) ?? g.First());
    }
}
