namespace EtcdHa.Core.Features.Install;

/// <summary>The options of an installation, set by the cmdlets and by procedures that run the installation as a phase.</summary>
internal sealed record InstallOptions
{
    /// <summary>Whether to run the Test-EtcdHost checks before the first change.</summary>
    public bool ChecksHosts { get; init; }

    /// <summary>
    /// Whether -WhatIf was specified. If so, an installation with nothing to change does not clean up after an interrupted run or clear a
    /// crash back-off.
    /// </summary>
    public bool IsDryRun { get; init; }

    /// <summary>
    /// The time that a joining member has to receive the cluster's data. An etcd 3.4 learner does not respond until it has the data.
    /// </summary>
    public TimeSpan? CatchUpTimeout { get; init; }

    /// <summary>
    /// Whether the installation takes the first scheduled backup of a cluster that it starts. False if the caller takes that backup.
    /// </summary>
    public bool TakesFirstBackup { get; init; } = true;

    /// <summary>An additional precondition, which throws to reject the plan.</summary>
    public Func<EtcdPlan, Task> Check { get; init; } = _ => Task.CompletedTask;

    /// <summary>Runs after the members were started, and before the wait for their health.</summary>
    public Func<CancellationToken, Task> Started { get; init; } = _ => Task.CompletedTask;
}
