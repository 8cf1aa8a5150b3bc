using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Makes the staging folder and the hosts match the topology. Implements Install-EtcdCluster.</summary>
internal sealed class InstallProcedure(ClusterContext context, PlanRequest request) : Procedure<PlanningResult>(context)
{
    private EtcdPlan? _shown;
    private KeyPool? _keys;
    private bool _isHealthy;

    /// <summary>Whether the checks of Test-EtcdHost run before the confirmation.</summary>
    public bool ChecksHosts { get; init; }

    /// <summary>Whether a first installation has a <see cref="BootstrapEnd"/>. That needs the facts of the cluster guard.</summary>
    public bool EndsBootstrap { get; init; }

    protected override ProcedurePlan Plan(PlanningResult state)
    {
        EtcdPlan plan = state.Plan;
        bool startsCluster = !plan.IsEmpty && !plan.Hosts.Any(host => host.IsEtcdRunning) && request.Members.Count >= plan.Quorum;
        var end = new BootstrapEnd(Context, request) { TopologyRecorded = topology => Topology = topology };
        var installer = new Installer(Context, () => state.Request)
        {
            Planned = state,
            Check = new() { AcceptsFailedHosts = true, ReportsHealth = true, FoundHealthy = () => _isHealthy = true },
            RecordsInstallation = EndsBootstrap && end.IsFirstInstallation,
            TopologyRecorded = topology => Topology = topology,
        };
        return new(PlanText.IsFirst(plan) ? $"Install {plan.Topology}" : $"Apply the topology to the existing cluster {plan.Topology}",
        [
            .. installer.Phases.Select(phase => phase with { IsInDetails = !PlanText.IsFirst(plan) }),
            end.After(installer, isConfirmed: true).When(EndsBootstrap),
            new Phase("first-backup", "Take the first scheduled backup")
            {
                Pending = Change.OnCluster("run the backup service"),
                Apply = token => new BackupSchedule(Context.With(Topology)).TakeFirstBackupAsync(installer.Remaining, token),
            }.When(startsCluster && plan.Topology.BackupSchedule is not null),
        ])
        {
            Preflight = ChecksHosts && !plan.IsEmpty
                ? InstallPreflight.Of(Context.With(plan.Topology), state.Request, anyData: false, state.Facts)
                : null,
            Details = PlanText.Preview(plan),
            BriefDetails = PlanText.Brief(plan),
            Warnings = [.. PlanText.Advisories(plan)],
            DataLoss = PlanText.DataLoss(plan),
            Downtime = PlanText.Downtime(plan),
            Lock = token => ClusterLock.AcquireAsync(Context.Hosts, request.Members, token),
        };
    }

    protected override async Task<PlanningResult> ObserveAsync(CancellationToken cancellationToken)
    {
        _keys ??= StagedPlan.BeginKeys(request.Topology, request.Members.Count, request.StagingPath);

        // The second plan keeps the initial-cluster-token and the CA key host that the first plan has chosen.
        EtcdTopology topology = _shown is null ? request.Topology : TopologyResolver.ResolveAfterLock(_shown.Topology, request.StagingPath);
        var planner = new InstallPlanner(Context) { Inspected = _shown is null && Context.Guard is { } guard ? guard.Facts.Hosts : [] };
        PlanningResult planned = await planner.PlanAsync(request with { Topology = topology, Keys = _keys }, cancellationToken);
        EtcdPlan plan = planned.CompletePlan ?? throw new HostsFailedException();
        _shown ??= plan;
        PlanDrift.ThrowIfDrifted(_shown, plan);
        QuotaCheck.Require(planned);
        await HealthAgreement.RequireRestartableAsync(Context.Etcd, planned.View, planned.Rolling, cancellationToken);

        // -WhatIf shows a plan that would lose the quorum, instead of refusing it.
        if (!Context.Settings.IsDryRun)
        {
            Installer.RequireQuorum(plan, Context.Settings);
        }

        return planned;
    }

    protected override ValueTask CloseAsync()
    {
        _keys?.Dispose();
        if (Context.Topology.ClusterId is null && Topology.ClusterId is not null)
        {
            EtcdMember[] notChecked = [.. request.Topology.Members.Except(request.Members)];
            Context.Events.Built(new(Topology, Context.StagingPath, _isHealthy, CanBootstrap: !_isHealthy, notChecked));
        }

        return ValueTask.CompletedTask;
    }
}
