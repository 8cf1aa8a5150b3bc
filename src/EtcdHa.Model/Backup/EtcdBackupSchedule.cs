namespace EtcdHa;

/// <summary>The backups that the hosts of a cluster take by themselves, and how that goes.</summary>
public sealed record EtcdBackupSchedule
{
    // A backup may be late by a host's turn and a random delay; one that is left out is not.
    private const int Periods = 2;

    /// <summary>The cluster: binds to the next cmdlet.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The staging folder on the workstation, absolute: binds to the next cmdlet.</summary>
    public string? StagingPath { get; init; }

    /// <summary>When the hosts were looked at, UTC.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>Each host, in the topology's order.</summary>
    public required IReadOnlyList<EtcdBackupScheduleHost> Hosts { get; init => field = IndexedList.Of(value); }

    /// <summary>How it goes; <see cref="EtcdBackupScheduleState.Ok"/> only where all of it was seen.</summary>
    public EtcdBackupScheduleState State
    {
        get
        {
            // The newest backup may be on the host that was not seen.
            EtcdBackupScheduleState worst = Hosts.Max(h => h.State);
            return worst < EtcdBackupScheduleState.Stale && !IsFresh && Hosts.All(h => h.State != EtcdBackupScheduleState.Unknown)
                ? EtcdBackupScheduleState.Stale : worst;
        }
    }

    /// <summary>The time from one backup to the next; null where that is not known.</summary>
    public TimeSpan? Interval => Hosts.Max(h => h.Interval);

    /// <summary>When the newest backup on any host was taken, UTC; null: none was seen.</summary>
    public DateTimeOffset? LastBackup => Hosts.Max(h => h.LastBackup);

    /// <summary>When the next host looks whether it is its turn, UTC; null where that is not known.</summary>
    public DateTimeOffset? NextRun => Hosts.Min(h => h.NextRun);

    /// <summary>Why it does not go well, host by host; empty when it does.</summary>
    public string Reason => string.Join("; ", Hosts
        .Where(h => h.State != EtcdBackupScheduleState.Ok || State == EtcdBackupScheduleState.Stale)
        .Select(h => $"{h.Member}: {h.Reason}"));

    // A clock that was wrong may have left a time that is still to come, which says nothing.
    private bool IsFresh => (Time - LastBackup)?.Duration() <= Periods * Interval;

    /// <summary>Cluster and state.</summary>
    public override string ToString() => $"{Topology}: {State}";
}
