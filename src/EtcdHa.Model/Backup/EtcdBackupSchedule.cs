namespace EtcdHa;

/// <summary>The status of the scheduled backups that the hosts of a cluster take.</summary>
public sealed record EtcdBackupSchedule : ICompactJson
{
    // The maximum age of the newest backup, as a multiple of the backup interval. If the newest backup is older, a scheduled backup was
    // missed. A limit of one interval would be too strict, because the hosts' backup timers fire at different times and have a random
    // delay.
    private const int Periods = 2;

    /// <summary>The topology of the cluster. If you pipe this object to another cmdlet, that cmdlet uses this topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>
    /// The absolute path of the staging folder on the workstation. If you pipe this object to another cmdlet, the path binds to
    /// -StagingPath.
    /// </summary>
    public string? StagingPath { get; init; }

    /// <summary>The time, in UTC, at which the status of the scheduled backups was read from the hosts.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>The status of each host, in topology order.</summary>
    public required IReadOnlyList<EtcdBackupScheduleHost> Hosts { get; init => field = IndexedList.Of(value); }

    /// <summary>
    /// The state of scheduled backups across all hosts. The state is never <see cref="EtcdBackupScheduleState.Ok"/> if a host could not be
    /// inspected.
    /// </summary>
    public EtcdBackupScheduleState State
    {
        get
        {
            // Report the backups as Stale (too old) only if every host was inspected. A host that could not be inspected may have a recent
            // backup.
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

    // Whether the newest backup is recent enough. A host with a wrong clock can give a backup a date far in the future. Such a backup must
    // not count as recent, so the absolute value of the backup's age is used.
    private bool IsFresh => (Time - LastBackup)?.Duration() <= Periods * Interval;

    /// <summary>Returns the cluster name and the state.</summary>
    public override string ToString() => $"{Topology}: {State}";
}
