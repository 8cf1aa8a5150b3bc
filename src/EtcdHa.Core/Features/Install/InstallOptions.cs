namespace EtcdHa.Core.Features.Install;

/// <summary>The options of an installation, set by the cmdlets and by procedures that run the installation as a phase.</summary>
internal sealed record InstallOptions
{
    /// <summary>Whether to run the Test-EtcdHost checks before the first change.</summary>
    public bool ChecksHosts { get; init; }

    /// <summary>
    /// Whether -WhatIf was specified. An installation with an empty plan normally still cleans up after an interrupted command and clears a
    /// CrashLoopBackOff delay. With -WhatIf, it does neither.
    /// </summary>
    public bool IsDryRun { get; init; }

    /// <summary>
    /// The time that a joining member has to receive the cluster's data. An etcd 3.4 learner does not respond until it has the data.
    /// </summary>
    public TimeSpan? CatchUpTimeout { get; init; }

    /// <summary>
    /// Whether the installation runs the scheduled backup once, right after it has started a cluster. False if the caller takes that first
    /// backup itself.
    /// </summary>
    public bool TakesFirstBackup { get; init; } = true;

    /// <summary>An additional precondition, which throws to reject the plan.</summary>
    public Func<EtcdPlan, Task> Check { get; init; } = _ => Task.CompletedTask;

    /// <summary>A callback that runs after the members were started and before the installation waits for them to become healthy.</summary>
    public Func<CancellationToken, Task> Started { get; init; } = _ => Task.CompletedTask;
}
