namespace EtcdHa;

/// <summary>The backups that one host takes by itself.</summary>
/// <param name="Member">The member on it.</param>
/// <param name="State">Never <see cref="EtcdBackupScheduleState.Stale"/>: only the leader's host has new backups.</param>
/// <param name="Reason">What its last run said; else why nothing is known, or nothing saved.</param>
public sealed record EtcdBackupScheduleHost(EtcdMember Member, EtcdBackupScheduleState State, string Reason)
{
    /// <summary>The time from one run to the next; null where that is not known.</summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>When its last run ended, UTC; null: there was none.</summary>
    public DateTimeOffset? LastRun { get; init; }

    /// <summary>When the newest backup on it was taken, UTC; null: it has none.</summary>
    public DateTimeOffset? LastBackup { get; init; }

    /// <summary>When it runs next, UTC; null where that is not known.</summary>
    public DateTimeOffset? NextRun { get; init; }

    /// <summary>Member and state.</summary>
    public override string ToString() => $"{Member}: {State}";
}
