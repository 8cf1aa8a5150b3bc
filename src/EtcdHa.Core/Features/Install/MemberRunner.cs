using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Executes an installation plan on the members' hosts, while the quorum guard protects the cluster. This class shares its code with the
/// cmdlets that install only one component, such as Install-EtcdStaticPod.
/// </summary>
/// <param name="planned">The plan, and the host state from which the plan was created. The host state was read while the hosts were
/// locked.</param>
internal sealed class MemberRunner(
    ClusterContext context, PlanRequest request, PlanningResult planned, RunRecorder recorder, HostFailures failures)
{
    private readonly QuorumGuard _quorumGuard = context.NewQuorumGuard();

    /// <summary>
    /// The members whose planned steps restart a running etcd or the kubelet on its host. These members are changed one at a time.
    /// </summary>
    public IReadOnlyList<EtcdMember> RollingMembers { get; } =
        [.. request.Members.Where(m => planned.Plan!.Steps.Any(s => s.IsDisruptive && s.Member?.Name == m.Name))];

    // The members that are not changed one at a time, and whose hosts have not failed.
    private EtcdMember[] Others => [.. request.Members.Except(RollingMembers).Where(m => !failures.Contains(m))];

    /// <summary>
    /// Runs the installation steps that do not start etcd, on the hosts in parallel. Hosts on which the plan restarts etcd or the kubelet
    /// (<see cref="RollingMembers"/>) are skipped here, and are changed later, one at a time.
    /// </summary>
    public Task PrepareAsync(CancellationToken cancellationToken) => RunInParallelAsync(Others, startsEtcd: false, cancellationToken);

    /// <summary>
    /// Runs the installation steps that start etcd. The hosts are processed in parallel, unless the members would then wait for each other
    /// in etcd's <see cref="InitialCorruptCheck"/>.
    /// </summary>
    /// <exception cref="HostsFailedException">The cluster is new, and so many hosts have failed that the remaining hosts cannot form a
    /// quorum.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        EtcdPlan plan = planned.Plan!;
        int all = request.Topology.Members.Count;
        int ready = all - failures.Count;
        if (RollingMembers.Count == 0 && !plan.Hosts.Any(h => h.IsEtcdRunning) && ready < plan.Quorum && request.Members.Count > 1)
        {
            recorder.Abort(recorder.Open, string.Create(
                CultureInfo.InvariantCulture,
                $"etcd was not started: only {ready} of {all} members are ready to start, but a new cluster needs at least {plan.Quorum}"));
            throw new HostsFailedException();
        }

        MemberFacts[] starting = [.. planned.Facts.Where(facts => Others.Any(m => m.Name == facts.Member.Name))];
        HostQuery?[] waits =
        [
            .. starting.Select(facts => facts.Etcd is { MayRun: false, DataIds: not null }
                ? InitialCorruptCheck.WaitQuery(facts.Target.Manifest) : null),
        ];
        if (waits.Contains(null))
        {
            await RunInParallelAsync(Others, startsEtcd: true, cancellationToken);
            return;
        }

        foreach ((EtcdMember member, HostQuery? wait) in starting.Select(facts => facts.Member).Zip(waits))
        {
            await RunInParallelAsync([member], startsEtcd: true, cancellationToken);
            if (member != starting[^1].Member && !failures.Contains(member))
            {
                await HostWork.TryAsync(
                    member, Abandon, async (_, token) => await (await context.Hosts.OpenAsync(member, token)).QueryAsync([wait!], token),
                    cancellationToken);
            }
        }
    }

    /// <summary>Installs the members whose running etcd or kubelet must be restarted. These members are changed one at a time.</summary>
    /// <exception cref="HostsFailedException">An earlier installation step failed on a host. The member on that host may be down, so no
    /// other member is restarted.</exception>
    public Task RollAsync(CancellationToken cancellationToken)
    {
        if (failures.Count > 0)
        {
            RollingMembers.ToList().ForEach(Skip);
            throw new HostsFailedException();
        }

        return _quorumGuard.RollAsync(
            RollingMembers, (member, token) => PhasesAsync(member, InstallProcedure.OnHosts, isAlone: true, known: null, token), Abandon,
            (member, _) => Skip(member), cancellationToken);
    }

    private Task RunInParallelAsync(EtcdMember[] members, bool startsEtcd, CancellationToken cancellationToken)
        => ParallelHosts.ForEachHostAsync(
            members,
            context.Settings.ThrottleLimit,
            failures.Events with { HostFailed = Abandon },
            async (member, token) =>
            {
                try
                {
                    // Pass null for the installation steps that start etcd, so that the host is inspected again first. All other steps
                    // reuse the host state that was read when the plan was created.
                    MemberFacts? known = startsEtcd ? null : planned.Facts.First(facts => facts.Member.Name == member.Name);
                    IEnumerable<HostComponent> phases = InstallProcedure.OnHosts.Where(p => p.StartsEtcd == startsEtcd);
                    await PhasesAsync(member, phases, isAlone: false, known, token);
                }
                catch (DisruptionDeferredException)
                {
                    throw new EtcdClusterException(
                        EtcdError.PlanChanged, member,
                        "etcd was started after the plan was created, so a planned step could now restart etcd");
                }
            },
            cancellationToken);

    // Runs the installation phases on one host, in order. A phase is a group of steps, such as the steps that configure the kubelet. If the
    // host has no etcd yet, a phase may start while the previous phase is still waiting, for example for the kubelet to start.
    private async Task PhasesAsync(
        EtcdMember member, IEnumerable<HostComponent> phases, bool isAlone, MemberFacts? known, CancellationToken cancellationToken)
    {
        List<Task> begun = [];
        foreach (HostComponent phase in phases.Where(p => recorder.OpenAt(member).Any(s => s.Component == p.Kind)))
        {
            TaskCompletionSource waits = new(TaskCreationOptions.RunContinuationsAsynchronously);

            // Discard warnings while the installation steps run. The operator already saw the same warnings when the plan was shown.
            StepTools tools = new(new OperationLog(failures.Events.Verbose, _ => { }))
            {
                KubeletTimeout = context.Settings.KubeletTimeout,
                EtcdVerifiesKubelet = known is { Etcd.MayRun: false },
                OnWaiting = known is { Etcd.IsEmpty: true } ? waits.SetResult : null,
                Now = context.Clock.GetUtcNow(),
                CachedAnswer = known?.Answer,
            };
            begun.Add(PhaseAsync(member, phase, isAlone, tools, cancellationToken));
            known = null;
            if (await Task.WhenAny(begun[^1], waits.Task) is { IsCompletedSuccessfully: false })
            {
                break;
            }
        }

        await Task.WhenAll(begun);
    }

    // Runs one installation phase, such as the kubelet configuration, on one host. The phase may restart a running etcd only if isAlone is
    // true, which means that no other member is being changed at the same time.
    private async Task PhaseAsync(EtcdMember member, HostComponent phase, bool isAlone, StepTools tools, CancellationToken cancellationToken)
    {
        EtcdPlanStep[] steps = [.. recorder.OpenAt(member).Where(s => s.Component == phase.Kind)];
        failures.Events.Progress(member, phase.ProgressText);
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        MemberTarget target = request.Target(member, session);
        var hook = new QuorumGuardHook(isAlone ? _quorumGuard : null, session, target, new PlanStepHook(steps, session.HostName, recorder));
        await phase.ApplyAsync(session, target, tools with { Hook = hook }, cancellationToken);

        // The installation phase succeeded, so record any of its plan steps that are still open as done. A step stays open if the host made
        // the change but the host's response was lost: the retry then finds nothing to change and records nothing.
        foreach (EtcdPlanStep step in recorder.Open.Intersect(steps))
        {
            recorder.Done(step, step.After.Sha256);
        }
    }

    private void Skip(EtcdMember member) => recorder.Abort(recorder.OpenAt(member), $"skipped after a failure: {failures}");

    // Reports the error of a failed host, and records the host's unfinished plan steps as aborted.
    private void Abandon(EtcdMember member, Exception error)
    {
        failures.Events.HostFailed(member, error);
        recorder.Abort(recorder.OpenAt(member), error.Message, error);
    }
}
