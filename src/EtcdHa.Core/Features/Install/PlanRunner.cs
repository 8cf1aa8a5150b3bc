using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Runs plans. Before anything is touched every host is looked at again, and a plan that no longer fits is refused. Hosts are worked on
/// together where that is safe; members that run are disturbed one at a time, the leader last, the next one when the cluster is healthy
/// again. A host that fails does not stop the others, as long as what they do still helps.
/// </summary>
internal sealed class PlanRunner(ClusterContext context)
{
    public static string ModuleVersion { get; } = typeof(PlanRunner).Assembly.GetName().Version?.ToString(3) ?? "";

    /// <summary>True if the caller waits for the members' health, which also verifies their kubelets.</summary>
    public bool AwaitsHealth { get; init; }

    /// <summary>Keys that were made beforehand; null: none.</summary>
    public KeyPool? Keys { get; init; }

    /// <param name="plan">The plan. Steps that an earlier run of it did are not done again.</param>
    /// <param name="cancellationToken">Stops at the next safe point: never between two files of one part.</param>
    /// <returns>The run's record, also when hosts failed.</returns>
    /// <exception cref="EtcdLockException">Another run works on one of the hosts; nothing was touched.</exception>
    /// <exception cref="EtcdPlanException"><c>EtcdPlanDrifted</c>: nothing was touched.</exception>
    /// <exception cref="EtcdHaException">What is on the workstation keeps it from being run; no host was touched.</exception>
    public async Task<EtcdRun> RunAsync(EtcdPlan plan, CancellationToken cancellationToken)
    {
        var run = new EtcdRun
        {
            RunId = context.Run.Identity.RunId,
            Topology = TopologyOf(plan),
            StagingPath = plan.StagingPath,
            Plan = plan,
            StartedAt = context.Clock.GetUtcNow(),
            ModuleVersion = ModuleVersion,
            Operator = context.Run.Identity.Owner,
            Command = context.Run.Identity.Command,
        };

        // Before any host is connected to: the topology says which hosts those are.
        RequireCurrentOnWorkstation(plan, context.Clock.GetUtcNow());

        // All hosts are connected to before any is locked, so that all that cannot be reached are told at once.
        var unreached = new HostFailures(context.Events);
        await context.With(unreached.Events).ForEachHostAsync(
            plan.Hosts.Select(h => h.Member), context.Hosts.OpenAsync, cancellationToken);
        if (unreached.Count > 0)
        {
            var skipped = new RunRecorder(run, null, context.Events, context.Clock);
            skipped.GiveUp(skipped.Open, unreached.Untouched);
            return Ended(run, skipped, EtcdRunOutcome.Failed, unreached.Untouched);
        }

        context.BeginChanges();
        await (context.Journal?.BeginAsync(run, context.Hosts, cancellationToken) ?? Task.CompletedTask);
        var recorder = new RunRecorder(run, context.Journal, context.Events, context.Clock);
        try
        {
            string reason = await StepsAsync(run, recorder, cancellationToken);
            EtcdRun ended = Ended(run, recorder, OutcomeOf(plan, recorder.Results, reason), reason);
            context.Run.HasFailed = ended.Outcome is EtcdRunOutcome.Failed or EtcdRunOutcome.Partial;
            context.Journal?.End(ended);
            return ended;
        }
        catch (Exception e)
        {
            bool isStopped = e is OperationCanceledException && cancellationToken.IsCancellationRequested;
            string reason = isStopped ? "stopped" : e.Message;
            try
            {
                recorder.GiveUp(recorder.Open, reason, e);
                context.Journal?.End(Ended(run, recorder, isStopped ? EtcdRunOutcome.Stopped : EtcdRunOutcome.Failed, reason));
            }
            catch (EtcdHaException late)
            {
                // A journal that cannot be written any more must not hide why the run ended.
                context.Events.Verbose($"The end of the run could not be recorded: {late.Message}");
            }

            throw;
        }
    }

    /// <summary>Refuses a plan whose steps on the workstation no longer match the staging folder. No host is connected to.</summary>
    /// <exception cref="EtcdPlanException"><c>EtcdPlanDrifted</c>.</exception>
    public static void RequireCurrentOnWorkstation(EtcdPlan plan, DateTimeOffset now) => PlanDrift.Refuse(
        plan, ClusterPlanner.PlanWorkstation(RequestOf(plan, TopologyOf(plan)), now));

    // The plan of a first build that is resumed stays that, although the members that did start may have got the cluster its ID.
    private static EtcdTopology TopologyOf(EtcdPlan plan)
    {
        EtcdTopology resolved = StagedTopology.Resolve(plan.Topology, plan.StagingPath);
        return resolved.InitialClusterToken == plan.Topology.InitialClusterToken
            ? resolved with { ClusterId = plan.Topology.ClusterId }
            : resolved;
    }

    private EtcdRun Ended(EtcdRun run, RunRecorder recorder, EtcdRunOutcome outcome, string reason)
        => run with { EndedAt = context.Clock.GetUtcNow(), Outcome = outcome, Reason = reason, Steps = recorder.Results };

    private static EtcdRunOutcome OutcomeOf(EtcdPlan plan, IReadOnlyList<EtcdPlanStepResult> results, string reason)
    {
        bool IsHealthy(EtcdPlanStepResult result) => result.Outcome is EtcdPlanStepOutcome.Done or EtcdPlanStepOutcome.AlreadyDone;
        return plan.IsEmpty && reason.Length == 0 ? EtcdRunOutcome.Unchanged
            : results.All(IsHealthy) && reason.Length == 0 ? EtcdRunOutcome.Completed
            : results.Any(r => IsHealthy(r) && r.Step.HostName is not null) ? EtcdRunOutcome.Partial
            : EtcdRunOutcome.Failed;
    }

    private static PlanRequest RequestOf(EtcdPlan plan, EtcdTopology topology)
    {
        IEnumerable<EtcdMember> members = plan.Hosts.Select(h => topology.Members.First(m => m.Name == h.Member.Name));
        return new(topology, [.. members], plan.StagingPath, plan.Settings);
    }

    // Returns why it did not complete; empty when it did.
    private async Task<string> StepsAsync(EtcdRun run, RunRecorder recorder, CancellationToken cancellationToken)
    {
        var failures = new HostFailures(context.Events);
        PlanRequest request = RequestOf(run.Plan, run.Topology) with { Keys = Keys };
        var planner = new ClusterPlanner(context.With(failures.Events));
        Planned planned = await planner.PlanAsync(request, cancellationToken);
        if (planned.Plan is not { } now)
        {
            recorder.GiveUp(recorder.Open, failures.Untouched);
            return failures.Untouched;
        }

        PlanDrift.Refuse(run.Plan, now);
        foreach (string warning in now.Warnings.Except(run.Plan.Warnings))
        {
            context.Events.Warning(warning);
        }

        // From here on with the flags as they are now, and the numbers of the plan.
        recorder.Steps = [.. run.Plan.Steps.Select(s => PlanDrift.Same(s, now.Steps) is { } same ? same with { Number = s.Number } : s)];
        foreach (EtcdPlanStep step in recorder.Steps.Where(s => PlanDrift.Same(s, now.Steps) is null))
        {
            recorder.AlreadyDone(step);
        }

        await WorkstationAsync(planned.Staged, recorder, cancellationToken);
        QuorumGuard quorumGuard = context.With(request.Topology).NewQuorumGuard();
        await new MemberRunner(context, request, quorumGuard, recorder, failures) { AwaitsHealth = AwaitsHealth }
            .RunAsync(now, planned.Facts, cancellationToken);
        return failures.ToString();
    }

    private async Task WorkstationAsync(StagedPlan staged, RunRecorder recorder, CancellationToken cancellationToken)
    {
        ILookup<bool, (EtcdPlanStep Planned, WorkstationStep Step)> steps = recorder.Open
            .Where(s => s.Phase == EtcdPlanPhase.Workstation)
            .Select(planned => (planned, staged.Steps.First(s => s.Target == planned.Target)))
            .ToLookup(s => s.Item2.IsIndependent);
        foreach ((EtcdPlanStep planned, WorkstationStep step) in steps[false])
        {
            await MakeAsync(planned, step);
        }

        await Task.WhenAll(steps[true].Select(s => MakeAsync(s.Planned, s.Step)));

        async Task MakeAsync(EtcdPlanStep planned, WorkstationStep step)
        {
            context.Events.Progress(null, $"{step.Action}: {step.Target}");
            recorder.Start(planned);
            await step.MakeAsync(context.Clock.GetUtcNow(), cancellationToken);
            recorder.Done(planned, planned.After.Sha256);
        }
    }
}
