using System.Globalization;

namespace EtcdHa.Core.Features.Backup;

/// <summary>Which backups stay.</summary>
/// <param name="Last">How many of the newest; one stays whatever is asked.</param>
/// <param name="Hourly">Of how many hours that have backups the newest one.</param>
/// <param name="Daily">The same of days, UTC.</param>
/// <param name="Weekly">The same of ISO weeks, UTC.</param>
internal sealed record BackupRetention(int Last, int Hourly, int Daily, int Weekly)
{
    /// <summary>Those that go; each cluster's are counted by themselves.</summary>
    /// <param name="isWhole">Reads a backup again that is said to be verified. The newest one that is whole stays whatever is
    /// asked. If none of a cluster's backups is whole, all of them stay.</param>
    public IReadOnlyList<EtcdBackup> Outdated(IEnumerable<EtcdBackup> backups, Func<EtcdBackup, bool> isWhole)
        => [.. backups.OrderByDescending(b => (b.Time, b.Revision)).GroupBy(b => b.ClusterId).SelectMany(g => OutdatedOf([.. g], isWhole))];

    private EtcdBackup[] OutdatedOf(EtcdBackup[] backups, Func<EtcdBackup, bool> isWhole)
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
            => known.TryGetValue(backup.Path, out bool found) ? found : known[backup.Path] = backup.IsVerified && isWhole(backup);

        // A backup is verified again before it replaces the other backups of its period. The only backup of a period is not read.
        IEnumerable<EtcdBackup> NewestOfEach(int count, Func<DateTime, string> period)
            => backups.GroupBy(b => period(b.Time.UtcDateTime)).Take(count).Select(g => g.Count() == 1 ? g.First()
                : g.FirstOrDefault(IsReliable) ?? g.FirstOrDefault(b => b.IsVerified) ?? g.First());
    }
}
