namespace EtcdHa.Core.Features.Install;

/// <summary>How an install differs between its cmdlets and the procedures that use it as a phase.</summary>
internal sealed record InstallOptions
{
    /// <summary>True to run the checks of Test-EtcdHost before the first change.</summary>
    public bool ChecksHosts { get; init; }

    /// <summary>True for -WhatIf. An install with nothing to change then neither cleans up after an interrupted run nor clears a crash
    /// back-off.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>For a member that joins: the time that it has to get the others' data. A learner of etcd 3.4 does not answer before
    /// that.</summary>
    public TimeSpan? CatchUpTimeout { get; init; }

    /// <summary>False if the caller takes the first scheduled backup of a cluster that this run starts.</summary>
    public bool TakesFirstBackup { get; init; } = true;

    /// <summary>A further precondition. It throws to refuse the plan.</summary>
    public Func<EtcdPlan, Task> Check { get; init; } = _ => Task.CompletedTask;

    /// <summary>Runs after the members were started, and before the wait for their health.</summary>
    public Func<CancellationToken, Task> Started { get; init; } = _ => Task.CompletedTask;
}
