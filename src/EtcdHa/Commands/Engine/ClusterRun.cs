using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <param name="kubeletTimeout">Seconds.</param>
/// <param name="healthTimeout">Seconds.</param>
internal sealed class ClusterRun(
    ClusterWork cluster, RunIdentity identity, int kubeletTimeout, int healthTimeout, bool mayLoseQuorum)
{
    /// <summary>As <see cref="QuorumGuardSettings.ChecksV2Store"/>.</summary>
    public bool ChecksV2Store { get; init; }

    /// <param name="row">Given every step's result as it ends; null: nobody.</param>
    public async Task<EtcdRun> RunAsync(EtcdPlan plan, Action<EtcdPlanStepResult>? row, CancellationToken cancellationToken)
    {
        await using EtcdClusterClient health = cluster.Client();
        HostRun hostRun = cluster.RunOf(identity.On(plan.Topology, PlanDocument.Sha256(plan)));
        using var journal = new RunJournal(hostRun, TimeProvider.System);
        var runner = new PlanRunner(cluster.Hosts, hostRun, journal, health, Settings, TimeProvider.System);
        EtcdRun run = await runner.RunAsync(plan, cluster.Events with { StepEnded = row ?? (_ => { }) }, cancellationToken);
        RecordCaKeyHost(run);
        return run;
    }

    /// <returns>The record; null when nothing was run, which was told.</returns>
    public async Task<EtcdRun?> InstallAsync(
        EtcdPlanSettings settings, Func<EtcdPlan, Task<bool>> mayRun, bool checkHosts, CancellationToken cancellationToken)
    {
        await using EtcdClusterClient health = cluster.Client();
        HostRun hostRun = cluster.RunOf(identity.On(cluster.Topology));
        using var journal = new RunJournal(hostRun, TimeProvider.System);
        var installer = new ClusterInstaller(cluster.Hosts, hostRun, journal, health, Settings, TimeProvider.System);
        EtcdRun? run = await installer.InstallAsync(
            cluster.Request(settings),
            mayRun,
            checkHosts,
            cluster.Events,
            error => cluster.Pipeline.WriteError(ErrorRecords.From(error, cluster.Topology)),
            cancellationToken);
        RecordCaKeyHost(run);
        return run;
    }

    // A run that changed no host writes nothing: it may be one with -WhatIf.
    private void RecordCaKeyHost(EtcdRun? run)
    {
        if (run is { Outcome: EtcdRunOutcome.Completed or EtcdRunOutcome.Partial })
        {
            CaKeyPlacement.Record(run.Topology, run.StagingPath, cluster.Pipeline.WriteWarning);
        }
    }

    private RunSettings Settings => new()
    {
        ThrottleLimit = cluster.ThrottleLimit,
        KubeletTimeout = TimeSpan.FromSeconds(kubeletTimeout),
        HealthTimeout = TimeSpan.FromSeconds(healthTimeout),
        QuorumGuard = new QuorumGuardSettings
        {
            Health = TimeSpan.FromSeconds(healthTimeout),
            MayLoseQuorum = mayLoseQuorum,
            ChecksV2Store = ChecksV2Store,
        },
        ModuleVersion = typeof(ClusterRun).Assembly.GetName().Version?.ToString(3) ?? "",
    };
}
