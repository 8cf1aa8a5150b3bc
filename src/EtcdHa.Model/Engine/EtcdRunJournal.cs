namespace EtcdHa;

/// <summary>One run of a command on a cluster, as recorded in the journal of a host or of the workstation.</summary>
public sealed record EtcdRunJournal : ICompactJson
{
    /// <summary>The unique ID of the run. It is the same on every host that the run changed.</summary>
    public required string RunId { get; init; }

    /// <summary>The topology of the cluster; null if unknown.</summary>
    public EtcdTopology? Topology { get; init; }

    /// <summary>The member whose host has this journal; null for the workstation's journal.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The staging folder that has this journal or belongs to the topology; null if there is none.</summary>
    public string? StagingPath { get; init; }

    /// <summary>The host that has this journal; null for the workstation's journal.</summary>
    public string? HostName { get; init; }

    /// <summary>The user who started the run, as <c>user@workstation</c>.</summary>
    public required string Owner { get; init; }

    /// <summary>The ID of the process on the workstation.</summary>
    public required int ProcessId { get; init; }

    /// <summary>The cmdlet.</summary>
    public required string Command { get; init; }

    /// <summary>The names of the cluster's members.</summary>
    public required string Cluster { get; init; }

    /// <summary>The hash of the plan that was run; null if the cmdlet has no plan.</summary>
    public string? PlanHash { get; init; }

    /// <summary>The current or final state of the run.</summary>
    public required EtcdRunState State { get; init; }

    /// <summary>When the run started, according to the clock of the machine that has the journal.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>When the run finished; null if it has not finished.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The time of the run's last heartbeat; null if the run holds no lock.</summary>
    public DateTimeOffset? LastHeartbeat { get; init; }

    /// <summary>
    /// When the lock expires unless another heartbeat arrives; null if the run holds no lock. Another run can take over an expired lock.
    /// </summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>Whether one of the run's scripts is running on the host. The lock cannot be taken over during that time.</summary>
    public bool IsStepRunning { get; init; }

    /// <summary>The steps that the run started, in order.</summary>
    public required IReadOnlyList<EtcdRunJournalStep> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>The step that was in progress when the run stopped or was interrupted; null if none.</summary>
    public EtcdRunJournalStep? StepInFlight
        => State == EtcdRunState.Completed ? null : Steps.LastOrDefault(s => s.EndedAt is null || !s.Succeeded);

    /// <summary>Returns a summary, such as <c>Copy-EtcdMemberFiles by ada@ws1 (process 4711)</c>.</summary>
    public override string ToString() => $"{Command} by {Owner} (process {ProcessId})";
}
