namespace EtcdHa.Core.Features.Install;

/// <summary>
/// The options for installing a cluster. They are set by the installation cmdlets, and by operations such as an upgrade that run an
/// installation as one of their steps.
/// </summary>
internal sealed record InstallOptions
{
    /// <summary>Whether to run the Test-EtcdHost checks before the first change.</summary>
    public bool ChecksHosts { get; init; }

    /// <summary>Whether a first installation ends by disabling bootstrapping.</summary>
    public bool EndsBootstrap { get; init; }

    /// <summary>
    /// How long to wait for a joining member to receive the cluster's data. An etcd 3.4 learner does not respond until it has received the
    /// data.
    /// </summary>
    public TimeSpan? CatchUpTimeout { get; init; }

    /// <summary>
    /// Whether to take a first backup right after a cluster has started, by running the scheduled backup job once. Set this to false if the
    /// caller takes the first backup itself.
    /// </summary>
    public bool TakesFirstBackup { get; init; } = true;

    /// <summary>
    /// A callback that checks the installation plan before the plan runs. The callback rejects the plan by throwing an exception.
    /// </summary>
    public Func<EtcdPlan, Task> Check { get; init; } = _ => Task.CompletedTask;

    /// <summary>A callback that runs after the members were started and before the installation waits for them to become healthy.</summary>
    public Func<CancellationToken, Task> Started { get; init; } = _ => Task.CompletedTask;
}
