using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Runs a plan's steps on the members' hosts, under the quorum guard. It shares its code with the cmdlets that run one installation step,
/// such as Install-EtcdStaticPod.
/// </summary>
/// <param name="planned">The plan, and the state of the hosts that it is based on. That state was read while the hosts were locked.</param>
internal sealed class MemberRunner(
    ClusterContext context, PlanRequest request, PlanningResult planned, RunRecorder recorder, HostFailures failures)
{
    private readonly QuorumGuard _quorumGuard = context.NewQuorumGuard();

    /// <summary>
    /// The members whose planned steps restart a running etcd or the kubelet on its host. These members are changed one at a time.
    /// </summary>
    public IReadOnlyList<EtcdMember> RollingMembers { get; } =
        [.. request.Members.Where(m => planned.Plan!.Steps.Any(s => s.IsDisruptive && s.Member?.Name == m.Name))];

    /// <summary>
    /// Prepares the hosts in parallel: runs every installation step that does not start etcd. The hosts of <see cref="RollingMembers"/> are
    /// skipped, because they are changed one at a time later.
    /// </summary>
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
                CultureInfo.InvariantCulture,
                $"etcd was not started: {ready} of {all} members are ready, and a new cluster needs {plan.Quorum}"));
            throw new HostsFailedException();
        }

        return RunInParallelAsync(startsEtcd: true, cancellationToken);
    }

    /// <summary>Applies the plan to the members whose running etcd or kubelet must restart, one member at a time.</summary>
    /// <exception cref="HostsFailedException">A host has already failed. Its member may be down, so no other member is
    /// restarted.</exception>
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
        request.Members.Except(RollingMembers).Where(m => !failures.Contains(m)),
        context.Settings.ThrottleLimit,
        failures.Events with { HostFailed = Abandon },
        async (member, token) =>
        {
            try
            {
                // Reuse the host state that was read when the plan was created. Steps that start etcd must inspect the host again, so pass
                // null for them.
                MemberFacts? known = startsEtcd ? null : planned.Facts.First(facts => facts.Member.Name == member.Name);
                await PhasesAsync(member, InstallProcedure.OnHosts.Where(p => p.StartsEtcd == startsEtcd), isAlone: false, known, token);
            }
            catch (DisruptionDeferredException)
            {
                throw new EtcdClusterException(
                    EtcdError.PlanChanged, member, "etcd has started on the host in the meantime, and a planned step could restart it");
            }
        },
        cancellationToken);

    // Runs groups of installation steps (such as kubelet, files and static pod) on one host, in order. If the host has no etcd yet, the
    // groups overlap to save time: the next group starts while the previous group waits, for example for the kubelet to start.
    private async Task PhasesAsync(
        EtcdMember member, IEnumerable<HostPhase> phases, bool isAlone, MemberFacts? known, CancellationToken cancellationToken)
    {
        List<Task> begun = [];
        foreach (HostPhase phase in phases.Where(p => recorder.OpenAt(member).Any(s => s.Phase == p.PlanPhase)))
        {
            TaskCompletionSource waits = new(TaskCreationOptions.RunContinuationsAsynchronously);

            // Discard the warnings of these steps, because the operator already saw the same warnings when the plan was shown.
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

    // Runs one group of installation steps, such as the kubelet steps, on one host. The steps may restart a running etcd only if isAlone is
    // true, which means that no other member is being changed at the same time.
    private async Task PhaseAsync(EtcdMember member, HostPhase phase, bool isAlone, StepTools tools, CancellationToken cancellationToken)
    {
        EtcdPlanStep[] steps = [.. recorder.OpenAt(member).Where(s => s.Phase == phase.PlanPhase)];
        failures.Events.Progress(member, phase.ProgressText);
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        MemberTarget target = request.Target(member, session);
        var hook = new QuorumGuardHook(isAlone ? _quorumGuard : null, session, target, new PlanStepHook(steps, session.HostName, recorder));
        await phase.ApplyAsync(session, target, tools with { Hook = hook }, cancellationToken);

        // Mark the plan steps that were just applied as done, even if they reported no result. A step reports no result if the host applied
        // it but the response was lost, because the retry then finds nothing to change.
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
