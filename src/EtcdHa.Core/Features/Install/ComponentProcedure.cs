using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Runs the phases of <see cref="Installer"/> for one component, as a single step of the kubeadm guide. Each member gets a result or an
/// error of its own. With -WhatIf, no host is contacted.
/// </summary>
internal sealed class ComponentProcedure(ClusterContext context, PlanRequest request, HostComponent component) : Procedure(context)
{
    private BootstrapEnd? _end;

    /// <inheritdoc cref="InstallProcedure.EndsBootstrap"/>
    public bool EndsBootstrap { get; init; }

    /// <summary>Whether the cmdlet asks for confirmation even if the plan is routine.</summary>
    public bool ConfirmsRoutinePlan { get; init; }

    public override bool WritesStagingFolder => false;
    public override bool UsesGeneratedFiles => component.Kind != EtcdComponent.Kubelet;

    public override async Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
    {
        // The first copy decides, whichever member it is for. Once that member runs, the cluster no longer looks new.
        bool choosesCaKeyHost = component.Kind == EtcdComponent.Files && CaKeyPlacement.MayChoose(request.Topology);
        ConcurrentQueue<Failure> leftOut = [];
        PlanningResult? planned = Context.Settings.IsDryRun ? null : await InspectAsync(choosesCaKeyHost, leftOut, cancellationToken);
        _end = EndsBootstrap ? new(Context, request) { TopologyRecorded = topology => Topology = topology } : null;
        var installer = new Installer(Context, () => planned?.Request ?? request)
        {
            Planned = planned,
            Only = component,
            RecordsInstallation = _end?.IsFirstInstallation == true,
        };
        string? caKeyHost = planned is null ? request.Topology.Members[0].Name : planned.Plan.Topology.CaKeyHost;
        bool rollsMembers = planned?.Rolling.Count > 0;
        bool isDisruptive = rollsMembers || (_end is not null && await _end.HasClientsAsync(cancellationToken));
        return new($"{component.Summary}. Hosts that are already up to date are not changed",
        [
            new Phase("choose-ca-key-host", "Choose the host that gets the CA's private key")
            {
                Pending = Change.OnWorkstation($"if the cluster is new, set caKeyHost to {caKeyHost} in the topology"),
                Apply = token => Task.Run(() => RecordCaKeyHost(caKeyHost), token),
            }.When(choosesCaKeyHost && caKeyHost is not null && planned?.Members.Count != 0),
            .. installer.Phases,
            .. _end is null ? [] : new[] { _end.After(installer, isConfirmed: isDisruptive || ConfirmsRoutinePlan) },
        ])
        {
            LeftOut = [.. leftOut.OrderBy(failure => failure.Member!.Name, StringComparer.Ordinal)],
            LocksOnDemand = !isDisruptive,
            Lock = token => QuorumGuard.LockAsync(planned!.Members, token),
            IsRoutine = !isDisruptive,
            BriefDetails = rollsMembers ? PlanText.Brief(planned!.Plan) : null,
            Downtime = rollsMembers ? PlanText.Downtime(planned!.Plan) : null,
        };
    }

    protected override ValueTask CloseAsync()
    {
        if (_end?.HasFinished == true)
        {
            Context.Events.Built(new(Topology, Context.StagingPath, IsComplete: true, CanBootstrap: false, NotChecked: []));
        }

        return ValueTask.CompletedTask;
    }

    private async Task<PlanningResult> InspectAsync(
        bool choosesCaKeyHost, ConcurrentQueue<Failure> leftOut, CancellationToken cancellationToken)
    {
        // From here on, a host's lock is refused if another command has changed the host since its inspection.
        Context.BeginChanges();
        EtcdTopology topology = choosesCaKeyHost
            ? CaKeyPlacement.Choose(request.Topology, request.StagingPath, Context.Guard!.Facts, Context.Events.Warning)
            : request.Topology;
        RunEvents events = Context.Events with { HostFailed = (member, error) => leftOut.Enqueue(new(error, member)) };
        PlanningResult planned = await new InstallPlanner(Context.With(events)) { Only = component }
            .PlanAsync(request with { Topology = topology }, cancellationToken);
        QuotaCheck.Require(planned);
        await HealthAgreement.RequireRestartableAsync(Context.Etcd, planned.View, planned.Rolling, cancellationToken);
        return planned;
    }

    private void RecordCaKeyHost(string? host) => Topology =
        TopologyRecorder.Update(Topology, Context.StagingPath, copy => copy with { CaKeyHost = host }, Context.Events.Warning);
}
