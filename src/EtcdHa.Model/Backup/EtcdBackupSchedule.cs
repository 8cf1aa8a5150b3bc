namespace EtcdHa;

/// <summary>The status of the scheduled backups that the hosts of a cluster take.</summary>
public sealed record EtcdBackupSchedule : ICompactJson
{
    // The maximum age of the newest backup, in intervals. One interval would be too strict, because the hosts' timers fire at different
    // times and have a random delay.
    private const int Periods = 2;

    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder.</summary>
    public string? StagingPath { get; init; }

    /// <summary>When the hosts were inspected, in UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The status of each host, in topology order.</summary>
    public required IReadOnlyList<EtcdBackupScheduleHost> Hosts { get; init => field = IndexedList.Of(value); }

    /// <summary>The state across all hosts; never <see cref="EtcdBackupScheduleState.Ok"/> if a host could not be inspected.</summary>
    public EtcdBackupScheduleState State
    {
        get
        {
            // Report Stale only if every host was inspected, because any other host may have a recent backup.
            EtcdBackupScheduleState worst = Hosts.Max(h => h.State);
            return worst < EtcdBackupScheduleState.Stale && !IsFresh && Hosts.All(h => h.State != EtcdBackupScheduleState.Unknown)
                ? EtcdBackupScheduleState.Stale : worst;
        }
    }

    /// <summary>The time between backups; null if unknown.</summary>
    public TimeSpan? Interval => Hosts.Max(h => h.Interval);

    /// <summary>When the newest backup on any host was taken, in UTC; null if no backup was found.</summary>
    public DateTimeOffset? LastBackup => Hosts.Max(h => h.LastBackup);

    /// <summary>When any host last copied a backup to other storage, in UTC; null if no backup was copied.</summary>
    public DateTimeOffset? LastCopy => Hosts.Max(h => h.LastCopy);

    /// <summary>The next time that any host runs its backup timer, in UTC; null if unknown.</summary>
    public DateTimeOffset? NextRun => Hosts.Min(h => h.NextRun);

    /// <summary>Describes the backup problem of each affected host; empty if the scheduled backups work on all hosts.</summary>
    public string Reason => string.Join("; ", Hosts
        .Where(h => h.State != EtcdBackupScheduleState.Ok || State == EtcdBackupScheduleState.Stale)
        .Select(h => $"{h.Member}: {h.Reason}"));

    // A host with a wrong clock can date a backup far in the future. The absolute age keeps that backup from counting as recent.
    private bool IsFresh => (Time - LastBackup)?.Duration() <= Periods * Interval;

    /// <summary>Returns the cluster name and the state.</summary>
    public override string ToString() => $"{Topology}: {State}";
}
