namespace EtcdHa;

/// <summary>The backup schedule of a cluster, as <c>Register-EtcdBackupSchedule</c> records it in the topology.</summary>
public sealed record EtcdBackupScheduleSettings : ICompactJson
{
    /// <summary>The time from one backup to the next.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromHours(6);

    /// <summary>
    /// The time of day, in UTC, at which a backup is taken. The other backups of the day follow at the interval. If null, the hosts' timers
    /// are spread over the interval.
    /// </summary>
    public TimeSpan? TimeOfDay { get; init; }

    /// <summary>How many of its newest backups each host keeps.</summary>
    public int KeepLast { get; init; } = 8;

    /// <summary>The number of days for which each host also keeps its newest backup. Days without a backup are not counted.</summary>
    public int KeepDaily { get; init; }

    /// <summary>
    /// Whether a host deletes the backups that only <see cref="KeepDaily"/> keeps, oldest first, if its disk lacks the room for a new
    /// backup or for etcd's quota.
    /// </summary>
    public bool PruneDailyOnLowDisk { get; init; }

    /// <summary>The number of weeks for which each host also keeps its newest backup. Weeks without a backup are not counted.</summary>
    public int KeepWeekly { get; init; }

    /// <summary>How the hosts copy each backup to other storage; null if the backups stay on the hosts.</summary>
    public EtcdBackupCopySettings? Copy { get; init; }
}
