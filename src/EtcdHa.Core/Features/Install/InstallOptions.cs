namespace EtcdHa.Core.Features.Install;

/// <summary>
/// The options for installing a cluster. They are set by the installation cmdlets, and by operations such as an upgrade that run an
/// installation as one of their steps.
/// </summary>
internal sealed record InstallOptions
{
    /// <summary>Whether to run the Test-EtcdHost checks before the first change.</summary>
    public bool ChecksHosts { get; init; }

    /// <summary>
    /// Whether -WhatIf was specified. Even if its plan is empty, an installation normally cleans up after an interrupted command and resets
    /// the kubelet's CrashLoopBackOff delay for etcd. With -WhatIf, both actions are skipped.
    /// </summary>
    public bool IsDryRun { get; init; }

    /// <summary>
    /// The time that a joining member has to receive the cluster's data. An etcd 3.4 learner does not respond until it has the data.
    /// </summary>
    public TimeSpan? CatchUpTimeout { get; init; }

    /// <summary>
    /// Whether the installation runs the topology's scheduled backup job once, right after starting a cluster. False if the code that calls
    /// the installation takes the first backup itself.
    /// </summary>
    public bool TakesFirstBackup { get; init; } = true;

    /// <summary>
    /// A callback that checks the installation plan before the plan runs. The callback rejects the plan by throwing an exception.
    /// </summary>
    public Func<EtcdPlan, Task> Check { get; init; } = _ => Task.CompletedTask;

    /// <summary>A callback that runs after the members were started and before the installation waits for them to become healthy.</summary>
    public Func<CancellationToken, Task> Started { get; init; } = _ => Task.CompletedTask;
}
