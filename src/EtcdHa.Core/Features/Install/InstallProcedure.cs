using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Makes the staging folder and the hosts match the topology, following the guide "Set up a High Availability etcd cluster with kubeadm".
/// </summary>
/// <param name="request">The topology, the members to install and the settings.</param>
internal sealed class InstallProcedure(ClusterContext context, PlanRequest request) : Procedure<ClusterInstaller>(context)
{
    private readonly DateTimeOffset _startedAt = context.Clock.GetUtcNow();
    private EtcdPlan? _approved;
    private KeyPool? _keys;
    private ClusterInstaller? _installer;

    /// <summary>Creates a procedure that runs a plan from Get-EtcdPlan. It rejects any change that the plan does not show.</summary>
    public InstallProcedure(ClusterContext context, EtcdPlan saved)
        : this(context, ClusterPlanner.RequestOf(saved))
        => _approved = saved;

    /// <summary>The installation stages that run on every member's host, in the order in which they run.</summary>
    public static IReadOnlyList<HostComponent> OnHosts { get; } =
    [
        new KubeletComponent(),     // Configure the kubelet to be a service manager for etcd.
        new FilesComponent(),       // Copy certificates and kubeadm configs.
        new BackupTimerComponent(), // Not in the kubeadm guide.
        new StaticPodComponent(),   // Create the static pod manifests.
    ];

    /// <summary>Collects, in one SSH round trip, all the facts that the installation needs from a host.</summary>
    public static Task<MemberFacts> ObserveAsync(HostSession session, MemberTarget target, CancellationToken cancellationToken)
    {
        string[] texts = [MemberSteps.KubeadmConfigPath, MemberSteps.ManifestPath, target.Kubelet.DropInPath, target.Kubelet.ConfigPath];
        return MemberFacts.AtAsync(session, target, OnHosts.SelectMany(phase => phase.Queries(target)), texts, cancellationToken);
    }

    public InstallOptions Options { get; init; } = new();

    /// <summary>The steps of the installation with their results; null if the installation has not been planned yet.</summary>
    public EtcdRun? Result => _installer is null ? null : _installer.Result with { StartedAt = _startedAt };

    public override object? FinalDetail(EtcdRunOutcome outcome)
        => outcome == EtcdRunOutcome.Refused || Result is not { } run ? null : run with { Outcome = outcome };

    /// <summary>Throws if running the plan would make the cluster lose its quorum, unless the operator allowed that.</summary>
    /// <exception cref="EtcdPlanException"><c>PlanBreaksQuorum</c>.</exception>
    public static Task RequireQuorum(EtcdPlan plan, OperationSettings settings) => plan.KeepsQuorum || settings.MayLoseQuorum
        ? Task.CompletedTask
        : throw new EtcdPlanException(EtcdError.PlanBreaksQuorum, plan.Summary) { Subject = plan };

    protected override ProcedurePlan Plan(ClusterInstaller state)
    {
        (ClusterInstaller install, EtcdPlan plan) = (state, state.Plan);
        EtcdMember[] oneByOne = [.. install.Members.RollingMembers];
        EtcdPlanStep[] together = [.. plan.Steps.Where(step => step.HostName is not null && !oneByOne.Contains(step.Member))];
        bool endsBootstrap = Options.EndsBootstrap && request.Members.Count == plan.Topology.Members.Count
            && (plan.Topology.ClusterId is null || BootstrapEnd.IsUnfinished(Context));
        return new($"Install {plan.Topology}",
        [
            install.Preflight.When(Options.ChecksHosts && !plan.IsEmpty),
            new("write-staging-folder", "Create the configurations and certificates in the staging folder")
            {
                Pending = Changes(plan.Steps.Where(step => step.HostName is null)),
                Apply = async token =>
                {
                    await install.WriteStagingFolderAsync(token);
                    Topology = install.Result.Topology;
                },
            },
            new("prepare-hosts", "Configure the kubelet, and copy the certificates and kubeadm configurations")
            {
                Pending = Changes(together.Where(step => step.Component != EtcdComponent.StaticPod)),
                Apply = install.Members.PrepareAsync,
                ContinuesWithoutFailedHosts = true,
            },
            new("start-members", "Create the static pod manifests on all hosts in parallel, so that a new cluster reaches quorum")
            {
                Pending = Changes(together.Where(step => step.Component == EtcdComponent.StaticPod)),
                Apply = async token =>
                {
                    if (endsBootstrap)
                    {
                        await BootstrapEnd.BeginAsync(Context, token);
                    }

                    await install.Members.StartAsync(token);
                },
                ContinuesWithoutFailedHosts = true,
            },
            new("update-members", "Update the running members one at a time, and the leader last")
            {
                Pending = Changes(plan.Steps.Where(step => step.HostName is not null).Except(together)),
                Apply = install.Members.RollAsync,
            },
            new("verify-cluster", "Verify the members' files, and wait until etcd is healthy")
            {
                // With -WhatIf, skip the quorum check, so that a plan that would lose the quorum is shown instead of refused. The plan's
                // summary warns about the quorum loss.
                Preconditions = Context.Settings.IsDryRun ? [] : [_ => RequireQuorum(plan, Context.Settings), _ => Options.Check(plan)],
                Verify = async token => Topology = await install.VerifyAsync(token),
                IsAlwaysVerified = true,
            },
            new Phase("disable-bootstrap", "Keep the members from starting an empty cluster if they ever lose their data")
            {
                Pending = Change.On(request.Members, "set initial-cluster-state=existing in the manifest, and restart etcd"),
                Apply = token => install.IsVerified
                    ? BootstrapEnd.RunAsync(Context.With(Topology), request, install.StartsCluster, token)
                    : Task.CompletedTask,
            }.When(endsBootstrap),
            new Phase("first-backup", "Take the first scheduled backup")
            {
                Pending = Change.OnCluster("run the backup service"),
                Apply = install.TakeFirstBackupAsync,
            }.When(Options.TakesFirstBackup && install.StartsCluster && plan.Topology.BackupSchedule is not null),
        ])
        {
            Details = PlanText.Of(plan),
            Lock = token => ClusterLock.AcquireAsync(Context.Hosts, install.Request.Members, token),
        };
    }

    // Inspects the hosts. This method is called twice: before and after the user confirms the plan. For a new cluster, the first call
    // generates an initial-cluster-token and stores it in the plan's topology. The second call reuses that topology, so that no second
    // token is generated.
    protected override async Task<ClusterInstaller> ObserveAsync(CancellationToken cancellationToken)
    {
        _keys ??= StagedPlan.BeginKeys(request.Topology, request.Members.Count, request.StagingPath);
        PlanRequest current =
            (_approved is null ? request : ClusterPlanner.RequestOf(_approved)) with { Keys = _keys, Kept = request.Kept };
        if (_approved is not null)
        {
            ClusterPlanner.RequireCurrentOnWorkstation(_approved, Context.Clock.GetUtcNow());
        }

        PlanningResult planned = await new ClusterPlanner(Context).PlanAsync(current, cancellationToken);
        EtcdPlan plan = planned.Plan ?? throw new HostsFailedException();
        if (_approved is not null)
        {
            PlanDrift.ThrowIfDrifted(_approved, plan);
        }

        _approved ??= plan;
        plan.Warnings.ToList().ForEach(Context.Events.Warning);
        return _installer = new(Context.With(plan.Topology), current with { Topology = plan.Topology }, _approved, planned, Options);
    }

    protected override ValueTask CloseAsync()
    {
        _keys?.Dispose();
        return ValueTask.CompletedTask;
    }

    // Summarizes the plan's steps for the confirmation prompt. The summary omits file names, because the detailed plan lists them. Files
    // that change after the user has confirmed are still detected, because that check (PlanDrift) uses the detailed plan.
    private EtcdPhaseChange[] Changes(IEnumerable<EtcdPlanStep> steps) =>
    [
        .. steps.Select(step => new EtcdPhaseChange(step.HostName is null ? "workstation" : step.Member!.Name, step.Component switch
        {
            EtcdComponent.StagingFolder => "write the plan's files to the staging folder",
            EtcdComponent.Kubelet => step.RestartsUnit is null ? "configure the kubelet" : "restart the kubelet",
            EtcdComponent.Files => "copy files",
            EtcdComponent.BackupTimer => "install the backup timer" + BackupCopy.Describe(request.Topology.BackupSchedule?.Copy),
            _ => step.RestartsEtcd ? "write the manifest, and restart etcd" : "set up the data directory and the manifest",
        })).Distinct(),
    ];
}
