using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// The phases that install members, in the order of the kubeadm guide. Install-EtcdCluster runs all of them. A cmdlet for a single step of
/// the guide runs those of one component. A restore, an upgrade and a membership change put them into their own lists. In this folder,
/// <see cref="InstallPlanner"/> decides what must change, and each <see cref="HostComponent"/> makes its changes on a host.
/// </summary>
/// <param name="request">Returns what to install. It is called again by the first phase, because earlier phases can change it.</param>
internal sealed class Installer(ClusterContext context, Func<PlanRequest> request)
{
    // An inspection from before the lock is reused only if no prompt can have come in between.
    private static readonly TimeSpan InspectionMaxAge = TimeSpan.FromSeconds(3);

    private readonly HostFailures _failures = new(context.Events);
    private readonly ConcurrentDictionary<string, bool> _visited = new(StringComparer.Ordinal);
    private PlanningResult? _planned;

    /// <summary>
    /// The inspected hosts. Null if earlier phases will change the hosts: the phases then list every change that they might make, and the
    /// first phase inspects the hosts.
    /// </summary>
    public PlanningResult? Planned { get => _planned; init => _planned = value; }

    /// <summary>The one component to install, with a result for each member. Null to install and verify all components.</summary>
    public HostComponent? Only { get; init; }

    /// <summary>The work that is not expected, although <see cref="Planned"/> is null. The preview leaves its phases out.</summary>
    public InstallWork Idle { get; init; }

    public InstallCheck Check { get; init; } = new();

    /// <summary>Refuses the plan that the first phase has made, by throwing.</summary>
    public Func<EtcdPlan, CancellationToken, Task> RequirePlan { get; init; } = (_, _) => Task.CompletedTask;

    /// <summary>Whether a host that gets a manifest also gets the record that <see cref="BootstrapEnd"/> removes.</summary>
    public bool RecordsInstallation { get; init; }

    public bool HasRecordedInstallation { get; private set; }

    /// <summary>Receives the topology whenever a phase has recorded something in it.</summary>
    public Action<EtcdTopology> TopologyRecorded { get; init; } = _ => { };

    /// <summary>The planned topology, with what the phases have recorded in it.</summary>
    public EtcdTopology Topology { get => field ?? Plan.Topology; private set; }

    public bool HasChangedHost { get; private set; }

    public bool HasFailedHost => _failures.Count > 0;

    /// <summary>The planned members whose hosts have not failed.</summary>
    public EtcdMember[] Remaining => [.. _planned!.Members.Where(member => !_failures.Contains(member))];

    public Phase[] Phases =>
    [
        InStagingFolder("create-configs", "Create the kubeadm configurations", isCertificate: false),
        InStagingFolder("create-certificates", "Create the CA and the certificates that are missing", isCertificate: true),
        OnHosts("configure-kubelet", "Configure the kubelet to be a service manager for etcd", EtcdComponent.Kubelet),
        OnHosts("copy-files", "Copy the certificates and kubeadm configurations", EtcdComponent.Files, EtcdComponent.BackupTimer),
        OnHosts("create-manifests", "Create the static pod manifests", EtcdComponent.StaticPod) with { Apply = StartAsync },
        new Phase("compare-data", "Verify that the members that have started on existing data have the cluster's data")
        {
            Verify = CompareDataAsync,
        }.When(Only is not null && StartedOnData.Any()),
        new("update-members", "Update the running members one at a time, and the leader last")
        {
            Pending = RollingChanges(),
            Apply = RollAsync,
            IsExpectedIdle = Idle.HasFlag(InstallWork.Restarts),
        },
        new Phase("check-health", "Verify the members' files, and wait until etcd is healthy")
        {
            Verify = VerifyAsync,
            IsAlwaysVerified = true,
        }.When(Only is null),
    ];

    private IReadOnlyList<HostComponent> Components => Only is null ? HostComponent.Of(request(), context) : [Only];

    private EtcdPlan Plan => _planned!.Plan;

    private ClusterContext Context => context.With(Plan.Topology).With(_failures.Events);

    private EtcdMember[] NotRolling => [.. Remaining.Except(_planned!.Rolling)];

    private IEnumerable<EtcdMember> StartedOnData =>
        from member in _planned?.Members ?? []
        where _planned!.FactsOf(member).Etcd is { MayRun: false, IsKubeletRunning: true, DataIds: not null }
        where _planned!.StepsOn(member).Any(step => step.Component == EtcdComponent.StaticPod)
        select member;

    /// <summary>Throws if the plan would make the cluster lose its quorum, unless the operator allowed that.</summary>
    /// <exception cref="EtcdPlanException"><c>PlanBreaksQuorum</c>.</exception>
    public static void RequireQuorum(EtcdPlan plan, OperationSettings settings)
    {
        if (!plan.KeepsQuorum && !settings.MayLoseQuorum)
        {
            throw new EtcdPlanException(EtcdError.PlanBreaksQuorum, plan.Summary) { Subject = plan };
        }
    }

    private Phase InStagingFolder(string id, string description, bool isCertificate)
    {
        bool isNeeded = Only is null && !request().OnlyManifests
            && _planned?.Staged.Steps.Any(step => step.IsCertificate == isCertificate) != false;
        return new Phase(id, description)
        {
            Pending = Change.OnWorkstation($"write {(isCertificate ? "certificates and keys" : "kubeadmcfg.yaml")} to the staging folder"),
            Apply = async token =>
            {
                _planned ??= await PlanAsync(token);
                bool createsCa = isCertificate && !context.Staging.HasCertificates;
                await _planned.Staged.ApplyAsync(isCertificate, context.Clock.GetUtcNow(), context.Events.Verbose, token);
                if (createsCa)
                {
                    context.Events.Notice(context.Staging.Ca.CreatedNotice);
                }

                TopologyRecorded(Plan.Topology);
            },
            IsExpectedIdle = isCertificate && Idle.HasFlag(InstallWork.Certificates),
        }.When(isNeeded);
    }

    private Phase OnHosts(string id, string description, params EtcdComponent[] kinds) => new(id, description)
    {
        Pending = [.. Components.Where(component => kinds.Contains(component.Kind)).SelectMany(ChangesOf)],
        Apply = async token =>
        {
            await InstallTogetherAsync(NotRolling, kinds, token);
            RequireRemaining();
        },
        ContinuesWithoutFailedHosts = true,
        IsExpectedIdle = Idle.HasFlag(InstallWork.Starts),
    };

    // A single component is also installed on hosts that need no change, because every member gets a result.
    private IEnumerable<EtcdPhaseChange> ChangesOf(HostComponent component)
    {
        PlanRequest current = request();
        return from member in _planned is null ? current.Members : NotRolling
               where _planned is null || IsNeeded(component, member)
               from change in component.Describe(current.Target(member), _planned?.StepsOn(member))
               select new EtcdPhaseChange(member.Name, change);
    }

    private EtcdPhaseChange[] RollingChanges()
    {
        if (_planned is null && Idle.HasFlag(InstallWork.Starts))
        {
            // The preview does not have the phases that would list these files.
            return [.. Components.SelectMany(ChangesOf), .. Change.On(request().Members, "restart etcd if its manifest changes")];
        }

        if (_planned is null)
        {
            bool mayRestart = Components.Any(component => component.MayDisrupt);
            return Change.On(mayRestart ? request().Members : [], "if etcd is running and the host needs these changes, restart it");
        }

        return
        [
            .. from member in _planned.Rolling
               from component in Components
               where IsNeeded(component, member)
               from change in component.Describe(request().Target(member), _planned.StepsOn(member))
               select new EtcdPhaseChange(member.Name, change),
        ];
    }

    private bool IsNeeded(HostComponent component, EtcdMember member)
        => Only is not null || _planned!.StepsOn(member).Any(step => step.Component == component.Kind);

    private async Task<PlanningResult> PlanAsync(CancellationToken cancellationToken)
    {
        PlanningResult planned = await new InstallPlanner(context).PlanAsync(request(), cancellationToken);
        EtcdPlan plan = planned.CompletePlan ?? throw new HostsFailedException();
        await RequirePlan(plan, cancellationToken);
        RequireQuorum(plan, context.Settings);
        return planned;
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        _planned ??= await PlanAsync(cancellationToken);
        EtcdMember[] starting = NotRolling;
        int ready = Plan.Topology.Members.Count - _failures.Count;
        if (Only is null && ready < Plan.Quorum && !Plan.Hosts.Any(host => host.IsEtcdRunning))
        {
            context.Events.Warning($"etcd was not started, because only {ready} of {Plan.Topology.Members.Count} members are ready. "
                + $"A new cluster needs at least {Plan.Quorum}.");
            throw new HostsFailedException();
        }

        HostQuery[] waits = [.. starting.Select(CorruptCheckOf).OfType<HostQuery>()];
        if (waits.Length < starting.Length)
        {
            await InstallTogetherAsync(starting, [EtcdComponent.StaticPod], cancellationToken);
        }
        else
        {
            await StartInTurnAsync(starting, waits, cancellationToken);
        }

        RequireRemaining();
    }

    private HostQuery? CorruptCheckOf(EtcdMember member)
    {
        InstallFacts facts = _planned!.FactsOf(member);
        return facts.Etcd is { MayRun: false, DataIds: not null } ? InitialCorruptCheck.WaitQuery(facts.Target.Manifest) : null;
    }

    // Members that start together on existing data would wait for each other in etcd's initial corruption check.
    private async Task StartInTurnAsync(EtcdMember[] members, HostQuery[] waits, CancellationToken cancellationToken)
    {
        foreach ((EtcdMember member, HostQuery wait) in members.Zip(waits))
        {
            await InstallTogetherAsync([member], [EtcdComponent.StaticPod], cancellationToken);
            if (member != members[^1] && !_failures.Contains(member))
            {
                await Context.ForEachHostAsync(
                    [member], async (_, token) => await (await context.Hosts.OpenAsync(member, token)).QueryAsync([wait], token),
                    cancellationToken);
            }
        }
    }

    private async Task InstallTogetherAsync(EtcdMember[] members, EtcdComponent[] kinds, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<EtcdMember, object?> results = [];
        IEnumerable<HostComponent> components = Components.Where(component => kinds.Contains(component.Kind));
        await Context.ForEachHostAsync(
            members, async (member, token) => results[member] = await InstallAsync(member, components, guard: null, token),
            cancellationToken);
        foreach (EtcdMember member in members)
        {
            Report(results.GetValueOrDefault(member));
        }
    }

    // A member can be healthy although its data differs.
    private async Task CompareDataAsync(CancellationToken cancellationToken)
    {
        EtcdMember[] started = [.. Remaining.Intersect(StartedOnData)];
        ClusterView view = await MemberStop.WaitUntilHealthyAsync(
            Context.NewQuorumGuard(), started, context.Settings.HealthTimeout, context.Clock, cancellationToken);
        await DataComparison.CheckStartedAsync(context.Etcd, view, started, context.Events.Warning, cancellationToken);
    }

    private async Task RollAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdMember> rolling = _planned!.Rolling;
        if (_planned.Members.FirstOrDefault(_failures.Contains) is { } failed)
        {
            // The member on the failed host may be down, so no other member is restarted.
            foreach (EtcdMember member in rolling)
            {
                Context.Events.ReportSkipped(member, failed);
            }
        }
        else if (rolling.Count > 0)
        {
            await Context.OnHostsAsync([.. rolling.Where(GetsAnotherImage)], PullImageAsync, cancellationToken);
            QuorumGuard guard = Context.NewQuorumGuard();
            await Context.RollAsync(
                guard, rolling, async (member, token) => Report(await InstallAsync(member, Components, guard, token)), cancellationToken);
        }
    }

    // An upgrade has pulled its images already.
    private bool GetsAnotherImage(EtcdMember member)
        => Only?.Kind is null or EtcdComponent.StaticPod
            && _planned!.FactsOf(member) is { Target: { IsUpgrade: false } target, Etcd.Manifest: { } manifest }
            && ManifestDifference.ImageOf(manifest) != target.Image;

    // The kubelet would stop etcd first, and only then find that it cannot get the image.
    private async Task PullImageAsync(EtcdMember member, HostSession session, CancellationToken cancellationToken)
    {
        KubeletFacts kubelet = await session.QueryAsync(KubeletFacts.Query, cancellationToken);
        if (ImagePuller.ToolOf(kubelet) is not null)
        {
            MemberTarget target = _planned!.FactsOf(member).Target;
            context.Events.Progress(member, $"Pulling {target.Image}");
            await ImagePuller.PullAsync(session, target, TimeSpan.FromMinutes(10), context.Log, cancellationToken, kubelet);
        }
    }

    // Returns the result for the member if only one component is installed.
    private async Task<object?> InstallAsync(
        EtcdMember member, IEnumerable<HostComponent> components, QuorumGuard? guard, CancellationToken cancellationToken)
    {
        object? result = null;
        InstallFacts facts = _planned!.FactsOf(member);
        MemberTarget target = facts.Target with { Topology = Plan.Topology };
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        foreach (HostComponent component in components.Where(component => IsNeeded(component, member)))
        {
            context.Events.Progress(member, guard is null ? component.ProgressText : $"{component.ProgressText}, and waiting for etcd");
            bool isFirst = _visited.TryAdd(member.Name, true);
            bool isCurrent = session.IsLocked || context.Clock.GetElapsedTime(_planned.ObservedAt) < InspectionMaxAge;
            var steps = new PlannedSteps(_planned.StepsOn(member), session.HostName, context.Events.Verbose, () => HasChangedHost = true);
            IChangeHook hook = steps;
            if (RecordsInstallation)
            {
                hook = new InstallationRecordHook(session, steps, () => HasRecordedInstallation = true);
            }

            var tools = new ChangeTools(context.Log, new QuorumGuardHook(guard, session, target, hook))
            {
                KubeletTimeout = context.Settings.KubeletTimeout,
                EtcdVerifiesKubelet = Only is null && !facts.Etcd.MayRun,
                Now = context.Clock.GetUtcNow(),
                CachedAnswer = isFirst && isCurrent && guard is null ? facts.Answer : null,
            };
            result = await component.ApplyAsync(session, target, tools, cancellationToken);
        }

        if (Only is null)
        {
            return null;
        }

        await session.CleanUpInterruptedRunAsync(cancellationToken);
        return result;
    }

    private void Report(object? result)
    {
        if (result is not null)
        {
            context.Events.Detail(result);
        }
    }

    private void RequireRemaining()
    {
        if (Remaining.Length == 0)
        {
            throw new HostsFailedException();
        }
    }

    private async Task VerifyAsync(CancellationToken cancellationToken)
    {
        Topology = await Check.RunAsync(Context, _planned!, Remaining, cancellationToken);
        TopologyRecorded(Topology);
        if (!Check.AcceptsFailedHosts)
        {
            _failures.ThrowIfAny();
        }
    }
}
