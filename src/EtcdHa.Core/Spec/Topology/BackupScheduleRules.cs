using EtcdHa.Core.Spec.Yaml;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>Rules for the backup schedule of a topology.</summary>
internal static class BackupScheduleRules
{
    public const int MaxKeepLast = 1000;

    // The allowed backup intervals. A systemd calendar timer fires at even intervals only if the interval divides an hour or a day.
    public static readonly int[] IntervalMinutes = [15, 30, 60, 120, 180, 240, 360, 480, 720, 1440];

    public static bool IsValid(EtcdBackupScheduleSettings schedule)
        => IntervalMinutes.Any(minutes => TimeSpan.FromMinutes(minutes) == schedule.Interval)
            && schedule.KeepLast is >= 1 and <= MaxKeepLast;

    /// <summary>Validates the interval of a backup schedule and the number of backups to keep. A null schedule is valid.</summary>
    /// <exception cref="EtcdTopologyException"><c>BackupScheduleInvalid</c>.</exception>
    public static void Check(EtcdBackupScheduleSettings? schedule)
    {
        if (schedule is not null && !IsValid(schedule))
        {
            throw new EtcdTopologyException(EtcdError.BackupScheduleInvalid, GoDuration.Format(schedule.Interval), schedule.KeepLast);
        }
    }
}
