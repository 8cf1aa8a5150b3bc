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
    /// <summary>As <see cref="OperationSettings.ChecksV2Store"/>.</summary>
    public bool ChecksV2Store { get; init; }

    /// <param name="row">Given every step's result as it ends; null: nobody.</param>
    public async Task<EtcdRun> RunAsync(EtcdPlan plan, Action<EtcdPlanStepResult>? row, CancellationToken cancellationToken)
    {
        ClusterContext context = cluster.ContextFor(identity.On(plan.Topology, PlanDocument.Sha256(plan)), Settings);
        var runner = new PlanRunner(context.With(context.Events with { StepEnded = row ?? (_ => { }) }));
        EtcdRun run = await runner.RunAsync(plan, cancellationToken);
        RecordCaKeyHost(run);
        return run;
    }

    /// <returns>The record; null when nothing was run, which was told.</returns>
    public async Task<EtcdRun?> InstallAsync(
        EtcdPlanSettings settings, Func<EtcdPlan, Task<bool>> mayRun, bool checkHosts, CancellationToken cancellationToken)
    {
        var installer = new ClusterInstaller(cluster.ContextFor(identity.On(cluster.Topology), Settings));
        EtcdRun? run = await installer.InstallAsync(
            cluster.Request(settings),
            mayRun,
            checkHosts,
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

    private OperationSettings Settings => new()
    {
        KubeletTimeout = TimeSpan.FromSeconds(kubeletTimeout),
        HealthTimeout = TimeSpan.FromSeconds(healthTimeout),
        MayLoseQuorum = mayLoseQuorum,
        ChecksV2Store = ChecksV2Store,
    };
}
