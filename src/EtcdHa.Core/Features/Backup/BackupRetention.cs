using System.Globalization;

namespace EtcdHa.Core.Features.Backup;

/// <summary>The retention policy, which decides which backups are kept.</summary>
/// <param name="Last">The number of most recent backups to keep. At least one is always kept.</param>
/// <param name="Hourly">The number of hours for which the newest backup is kept. Only hours that have a backup count.</param>
/// <param name="Daily">Like <paramref name="Hourly"/>, for UTC days.</param>
/// <param name="Weekly">Like <paramref name="Hourly"/>, for ISO weeks in UTC.</param>
internal sealed record BackupRetention(int Last, int Hourly, int Daily, int Weekly)
{
    /// <summary>Returns the backups to delete. The policy applies to each cluster separately.</summary>
    /// <param name="isIntact">Checks the integrity of a backup that is recorded as verified. The newest intact backup is always kept. If a
    /// cluster has no intact backup, all of its backups are kept.</param>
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

        // Picks one backup to keep for each hour, day or week. If such a period has several backups, this function checks their integrity
        // again and picks the newest intact backup. The check is needed because the period's other backups will be deleted.
        IEnumerable<EtcdBackup> NewestOfEach(int count, Func<DateTime, string> period)
            => backups.GroupBy(b => period(b.Time.UtcDateTime)).Take(count).Select(g => g.Count() == 1 ? g.First()
                : g.FirstOrDefault(IsReliable) ?? g.FirstOrDefault(b => b.IsVerified) ?? g.First());
    }
}
