namespace EtcdHa;

/// <summary>The backup schedule of a cluster, as <c>Register-EtcdBackupSchedule</c> records it in the topology.</summary>
public sealed record EtcdBackupScheduleSettings : ICompactJson
{
    /// <summary>The time from one backup to the next.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromHours(6);

    /// <summary>How many backups each host keeps.</summary>
    public int KeepLast { get; init; } = 8;
}
