using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Install;

/// <summary>Runs a plan's steps on the members' hosts under the quorum guard, using the same code as the single-step cmdlets.</summary>
/// <param name="planned">The plan, and the host facts that it was computed from while the hosts were locked.</param>
internal sealed class MemberRunner(
    ClusterContext context, PlanRequest request, PlanningResult planned, RunRecorder recorder, HostFailures failures)
{
    private readonly QuorumGuard _quorumGuard = context.NewQuorumGuard();

    /// <summary>The members whose changes disrupt a running etcd.</summary>
    public IReadOnlyList<EtcdMember> RollingMembers { get; } =
        [.. request.Members.Where(m => planned.Plan!.Steps.Any(s => s.IsDisruptive && s.Member?.Name == m.Name))];

    /// <summary>Runs all phases that do not start etcd on the hosts that are not in <see cref="RollingMembers"/>.</summary>
    public Task PrepareAsync(CancellationToken cancellationToken) => RunInParallelAsync(startsEtcd: false, cancellationToken);

    /// <exception cref="HostsFailedException">The cluster is new, and too few of its hosts are ready to form a quorum.</exception>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        EtcdPlan plan = planned.Plan!;
        int all = request.Topology.Members.Count;
        int ready = all - failures.Count;
        if (RollingMembers.Count == 0 && !plan.Hosts.Any(h => h.IsEtcdRunning) && ready < plan.Quorum && request.Members.Count > 1)
        {
            recorder.Abort(recorder.Open, string.Create(
                CultureInfo.InvariantCulture, $"not started: {ready} of {all} members are ready, and a new cluster needs {plan.Quorum}"));
            throw new HostsFailedException();
        }

        return RunInParallelAsync(startsEtcd: true, cancellationToken);
    }

    /// <exception cref="HostsFailedException">A host has already failed. Its member may be down, so no other member is
    /// disrupted.</exception>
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

    private Task RunInParallelAsync(bool startsEtcd, CancellationToken cancellationToken) => ParallelHosts.ForEachHostAsync(
        request.Members.Except(RollingMembers).Where(m => !failures.Has(m)),
        context.Settings.ThrottleLimit,
        failures.Events with { HostFailed = Abandon },
        async (member, token) =>
        {
            try
            {
                // A step that starts etcd inspects the host again.
                MemberFacts? known = startsEtcd ? null : planned.Facts.First(facts => facts.Member.Name == member.Name);
                await PhasesAsync(member, InstallProcedure.OnHosts.Where(p => p.StartsEtcd == startsEtcd), isAlone: false, known, token);
            }
            catch (DisruptionDeferredException)
            {
                throw new EtcdClusterException(EtcdError.PlanChanged, member, "a change next to its etcd, which has just started");
            }
        },
        cancellationToken);

    // On a host without etcd, the next phase starts as soon as the previous phase has nothing left to do but wait.
    private async Task PhasesAsync(
        EtcdMember member, IEnumerable<HostPhase> phases, bool isAlone, MemberFacts? known, CancellationToken cancellationToken)
    {
        List<Task> begun = [];
        foreach (HostPhase phase in phases.Where(p => recorder.OpenAt(member).Any(s => s.Phase == p.PlanPhase)))
        {
            TaskCompletionSource waits = new(TaskCreationOptions.RunContinuationsAsynchronously);

            // Discard warnings, because they were already shown with the plan.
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

    // A running etcd may be disrupted only while no other member is being changed.
    private async Task PhaseAsync(EtcdMember member, HostPhase phase, bool isAlone, StepTools tools, CancellationToken cancellationToken)
    {
        EtcdPlanStep[] steps = [.. recorder.OpenAt(member).Where(s => s.Phase == phase.PlanPhase)];
        failures.Events.Progress(member, phase.ProgressText);
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        MemberTarget target = request.Target(member, session);
        var hook = new QuorumGuardHook(isAlone ? _quorumGuard : null, session, target, new PlanStepHook(steps, session.HostName, recorder));
        await phase.ApplyAsync(session, target, tools with { Hook = hook }, cancellationToken);

        // Mark the remaining steps as done. If the response to an applied batch was lost, the retry found nothing left to change.
        foreach (EtcdPlanStep step in recorder.Open.Intersect(steps))
        {
            recorder.Done(step, step.After.Sha256);
        }
    }

    private void Skip(EtcdMember member) => recorder.Abort(recorder.OpenAt(member), $"skipped after a failure: {failures}");

    // Reports a failed host and abandons its remaining steps.
    private void Abandon(EtcdMember member, Exception error)
    {
        failures.Events.HostFailed(member, error);
        recorder.Abort(recorder.OpenAt(member), error.Message, error);
    }
}
