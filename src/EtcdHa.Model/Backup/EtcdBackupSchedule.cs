namespace EtcdHa;

/// <summary>The status of the scheduled backups that the hosts of a cluster take.</summary>
public sealed record EtcdBackupSchedule : ICompactJson
{
    // The newest backup counts as recent for two intervals, because each host's timer has an offset and a random delay. A longer gap means
    // that a backup was missed.
    private const int Periods = 2;

    /// <summary>The topology of the cluster. Binds to the next cmdlet in the pipeline.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation. Binds to the next cmdlet in the pipeline.</summary>
    public string? StagingPath { get; init; }

    /// <summary>When the hosts were inspected, in UTC.</summary>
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
            // Do not report Stale while a host could not be inspected: that host may have the newest backup.
            EtcdBackupScheduleState worst = Hosts.Max(h => h.State);
            return worst < EtcdBackupScheduleState.Stale && !IsFresh && Hosts.All(h => h.State != EtcdBackupScheduleState.Unknown)
                ? EtcdBackupScheduleState.Stale : worst;
        }
    }

    /// <summary>The time between backups; null if unknown.</summary>
    public TimeSpan? Interval => Hosts.Max(h => h.Interval);

    /// <summary>When the newest backup on any host was taken, in UTC; null if no backup was found.</summary>
    public DateTimeOffset? LastBackup => Hosts.Max(h => h.LastBackup);

    /// <summary>The next time that any host runs its backup timer, in UTC; null if unknown.</summary>
    public DateTimeOffset? NextRun => Hosts.Min(h => h.NextRun);

    /// <summary>The problem on each host; empty if the schedule is healthy.</summary>
    public string Reason => string.Join("; ", Hosts
        .Where(h => h.State != EtcdBackupScheduleState.Ok || State == EtcdBackupScheduleState.Stale)
        .Select(h => $"{h.Member}: {h.Reason}"));

    // Use the absolute difference: a wrong clock may have recorded a future time, which must not count as a recent backup.
    private bool IsFresh => (Time - LastBackup)?.Duration() <= Periods * Interval;

    /// <summary>Returns the cluster name and the state.</summary>
    public override string ToString() => $"{Topology}: {State}";
}
