namespace EtcdHa;

/// <summary>The status of the scheduled backups on one host.</summary>
/// <param name="Member">The member on the host.</param>
/// <param name="State">The state of the scheduled backups on the host. The value is never <see cref="EtcdBackupScheduleState.Stale"/>. Only
/// the hosts of the leader and of one follower take backups, so it is normal for any other host to have only old backups.</param>
/// <param name="Reason">The message from the last run of the backup service on the host. If the state is unknown, or if no backup was
/// saved, this text explains why.</param>
public sealed record EtcdBackupScheduleHost(EtcdMember Member, EtcdBackupScheduleState State, string Reason) : ICompactJson
{
    /// <summary>The time between runs of the backup timer; null if unknown.</summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>When the backup service last finished, in UTC; null if the timer has never run.</summary>
    public DateTimeOffset? LastRun { get; init; }

    /// <summary>When the newest backup on this host was taken, in UTC; null if the host has no backup.</summary>
    public DateTimeOffset? LastBackup { get; init; }

    /// <summary>When the copy command last succeeded on this host, in UTC; null if the host has copied no backup.</summary>
    public DateTimeOffset? LastCopy { get; init; }

    /// <summary>Whether the host encrypts its copies for other storage; null if it has no copy command, or was not inspected.</summary>
    public bool? IsCopyEncrypted { get; init; }

    /// <summary>The number of backups that this host has not copied to other storage yet.</summary>
    public int PendingCopies { get; init; }

    /// <summary>Why the host cannot copy its backups to other storage; null if copying works or is not configured.</summary>
    public string? CopyError { get; init; }

    /// <summary>When the timer runs next, in UTC; null if unknown.</summary>
    public DateTimeOffset? NextRun { get; init; }

    /// <summary>Returns the member name and the state.</summary>
    public override string ToString() => $"{Member}: {State}";
}
