namespace EtcdHa;

/// <summary>The status of the scheduled backups on one host.</summary>
/// <param name="Member">The member on the host.</param>
/// <param name="State">The state of the host. Never <see cref="EtcdBackupScheduleState.Stale"/>, because only the leader's host has new
/// backups.</param>
/// <param name="Reason">The message of the last run; otherwise why the state is unknown or no backup was saved.</param>
public sealed record EtcdBackupScheduleHost(EtcdMember Member, EtcdBackupScheduleState State, string Reason) : ICompactJson
{
    /// <summary>The time between runs; null if unknown.</summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>When the last run finished, in UTC; null if the timer has never run.</summary>
    public DateTimeOffset? LastRun { get; init; }

    /// <summary>When the newest backup on this host was taken, in UTC; null if the host has no backup.</summary>
    public DateTimeOffset? LastBackup { get; init; }

    /// <summary>When the timer runs next, in UTC; null if unknown.</summary>
    public DateTimeOffset? NextRun { get; init; }

    /// <summary>Returns the member name and the state.</summary>
    public override string ToString() => $"{Member}: {State}";
}
