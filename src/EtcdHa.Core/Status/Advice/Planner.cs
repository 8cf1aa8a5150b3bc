using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdActionCondition;

namespace EtcdHa.Core.Status.Advice;

/// <summary>
/// The only code that sees all findings. It decides for each step whether it is for now, for later or blocked, and it merges the findings
/// of several hosts. It drops no finding, and no step except a search for a cause that is known, or a start that this cause would defeat.
/// </summary>
internal static class Planner
{
    /// <param name="reported">In the order in which they should be resolved.</param>
    public static IReadOnlyList<EtcdFinding> Plan(StatusFacts facts, IEnumerable<Finding> reported)
    {
        Finding[] checkedFindings = [.. reported.SelectMany(finding => CheckFinding(facts, finding))];
        List<Finding> findings = [];
        foreach (Finding finding in FindingMerge.Apply(facts, checkedFindings))
        {
            findings.Add(BlockByEarlierFindings(finding, earlier: findings));
        }

        // A fault that cannot be fixed now must not postpone anything.
        Finding[] causes = [.. findings.Where(finding => finding.Stops.Count > 0 && CanAct(finding.Steps))];
        Finding? outage = findings.Find(finding => finding.IsSymptom && finding.Members.Count == 0);
        EtcdFinding[] planned =
        [
            .. findings.Select(finding => finding.IsSymptom ? Explain(facts, finding, causes, outage) : finding)
                .Select(finding => ToEtcdFinding(facts, finding)),
        ];

        // A lock is a problem only if it is in the way.
        bool needsLock = NextSteps(planned).Any(step => step.Cmdlet.Length > 0 && step.Kind != EtcdActionKind.Inspect);
        if (needsLock)
        {
            planned = [.. planned.Select(WarnIfLock)];
        }

        return [.. planned];
    }

    /// <summary>Plans steps that belong to no finding, such as those after a command.</summary>
    public static IReadOnlyList<EtcdAction> Plan(StatusFacts facts, IEnumerable<Proposal> steps)
        => ToActions(facts, CheckSteps(facts, steps));

    /// <summary>Returns the actions of the problems that can run, with those for later last.</summary>
    public static IEnumerable<EtcdAction> NextSteps(IEnumerable<EtcdFinding> findings)
        => Runnable(findings.Where(finding => finding.IsProblem).SelectMany(finding => finding.Actions));

    /// <summary>Returns the actions that are not blocked, each once, with those for later last.</summary>
    public static IEnumerable<EtcdAction> Runnable(IEnumerable<EtcdAction> actions)
    {
        EtcdAction[] ordered =
        [
            .. actions.Where(action => action.Timing != EtcdActionTiming.Blocked)
                .OrderBy(action => action.Timing)
                .ThenBy(action => action.OverwritesOlderCluster)
                .DistinctBy(action => action.CommandLine ?? action.Key),
        ];
        return ordered.Where((action, index) => !ordered.Take(index).Any(earlier => IsSameCommandForMoreMembers(earlier, action)));
    }

    private static bool IsSameCommandForMoreMembers(EtcdAction wider, EtcdAction action)
    {
        if (action.Cmdlet.Length == 0 || action.Members.Count == 0)
        {
            return false;
        }

        bool isSameCommand =
            wider.Cmdlet == action.Cmdlet && wider.Condition == action.Condition && wider.Parameters.Count == action.Parameters.Count;
        return isSameCommand && wider.Members.ToHashSet().IsProperSupersetOf(action.Members);
    }

    private static EtcdFinding WarnIfLock(EtcdFinding finding)
        => finding.Id == EtcdFindingId.HostLocked ? finding with { Severity = EtcdFindingSeverity.Warning } : finding;

    private static bool CanAct(IEnumerable<Proposal> steps) => steps.Any(step => !step.IsBlocked);

    // A defect in the check of a step must not hide the finding.
    private static Finding[] CheckFinding(StatusFacts facts, Finding finding)
    {
        try
        {
            return [finding with { Steps = CheckSteps(facts, finding.Steps) }];
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return [finding with { Steps = [] }, Finding.ReportDefect($"the steps for {finding.Id} are missing", e)];
        }
    }

    private static List<Proposal> CheckSteps(StatusFacts facts, IEnumerable<Proposal> proposed)
    {
        List<Proposal> steps = [.. proposed.SelectMany(step => ChooseAlternative(facts, step))];

        // A restore without the unreachable hosts gives up their data, so the step that brings them back comes first.
        bool leavesHostsOut = facts.Unreachable.Any() && steps.Exists(step => step.Kind == EtcdActionKind.Restore);
        if (leavesHostsOut && !steps.Exists(step => step.Kind == EtcdActionKind.Reconnect))
        {
            steps.Insert(0, Guard(facts, facts.Commands.ReconnectAll()));
        }

        // An older copy must not take the place of a newer one just because that one is blocked.
        List<Proposal> result = [];
        for (int index = 0; index < steps.Count; index++)
        {
            Proposal step = steps[index];
            bool isBetterRestoreBlocked = FindBetterRestore(steps, index)?.IsBlocked == true;
            result.Add(isBetterRestoreBlocked ? step.If(Questions.NewerCopyIsUnusable) : step);
        }

        return result;
    }

    /// <summary>
    /// Returns the first alternative that can run or be unblocked, after the step that unblocks it. If there is none, it returns the first
    /// alternative that would help, with its blocker.
    /// </summary>
    private static Proposal[] ChooseAlternative(StatusFacts facts, Proposal step)
    {
        if (step.Preferred is { } preferred && CanAct(ChooseAlternative(facts, preferred.Step)))
        {
            step = preferred.HasFailed is null ? step.When(false) : step.If(preferred.HasFailed);
        }

        Proposal[] own =
        [
            .. StepCheck.Apply(facts, AddQuestions(facts, step))
                .SelectMany(one => EffectRule.Apply(facts, one))
                .Select(one => Guard(facts, one)),
        ];
        if (CanAct(own) || step.Alternative is null)
        {
            return own;
        }

        Proposal[] other = ChooseAlternative(facts, step.Alternative);
        return CanAct(other) || own.Length == 0 ? other : own;
    }

    /// <summary>For a restore, returns the first earlier restore with the same conditions; otherwise null.</summary>
    private static Proposal? FindBetterRestore(IReadOnlyList<Proposal> steps, int index)
    {
        if (steps[index].Kind != EtcdActionKind.Restore)
        {
            return null;
        }

        var conditions = new ConditionSet(steps[index].Conditions);
        return steps.Take(index).FirstOrDefault(
            earlier => earlier.Kind == EtcdActionKind.Restore && new ConditionSet(earlier.Conditions) == conditions);
    }

    private static Proposal AddQuestions(StatusFacts facts, Proposal step)
    {
        if (step.Kind == EtcdActionKind.Restore)
        {
            return facts.Commands.IfHostsAreGone(step);
        }

        // The first installation makes the topology's members the whole cluster.
        bool buildsFromGuess = step.Request?.Operation == ClusterOperation.Install && facts.Membership.IsGuessed && !facts.IsBootstrapped;
        if (buildsFromGuess && !step.Answers.HasFlag(NoOtherMemberExists))
        {
            return facts.Commands.IfNoOtherMember(step);
        }

        bool givesUpMember = step.Kind is EtcdActionKind.Repair or EtcdActionKind.Remove && step.Members.Count == 1;
        if (!givesUpMember || step.Conditions.Count > 0)
        {
            return step;
        }

        // While the cluster lacks data, any member may have the last copy of that data.
        EtcdMember member = step.Members[0];
        bool hasData = facts.HostOf(member)?.ClusterId is not null;
        return hasData && facts.Data.Break is not null ? Proposals.DiscardingDataOf(step, member) : step;
    }

    // No command would refuse these steps, because they are manual or depend on what the status has not seen.
    private static Proposal Guard(StatusFacts facts, Proposal step)
    {
        if (TakesSlowHostForLost(facts, step))
        {
            return step.Blocked("the status is incomplete, and a slow host is not a lost one");
        }

        if (step.Kind is EtcdActionKind.Start or EtcdActionKind.Reconnect)
        {
            step = GuardReplacedCluster(facts, step);
        }

        return step.Kind == EtcdActionKind.Reconnect ? GuardReconnect(facts, step) : step;
    }

    private static bool TakesSlowHostForLost(StatusFacts facts, Proposal step)
    {
        if (!facts.ShouldWaitLonger)
        {
            return false;
        }

        bool givesUpHosts = step.Answers.HasFlag(HostIsGone) && facts.SlowHosts.Count > 0;
        bool assumesBrokenHost = step.Answers.HasFlag(HostCanReturn) || step.Answers.HasFlag(ProblemPersists);
        bool isForSlowHost = step.Members.Any(facts.SlowHosts.Contains);
        return step.Kind == EtcdActionKind.Restore || givesUpHosts || (assumesBrokenHost && isForSlowHost);
    }

    private static Proposal GuardReplacedCluster(StatusFacts facts, Proposal step)
    {
        if (facts.Successor is not { } successor)
        {
            return step;
        }

        if (successor.Answers)
        {
            return step.Blocked(
                "a restore has replaced this cluster, and the restored cluster answers. The old members would form a second one");
        }

        return step.If(Questions.RestoreWasRehearsal.About(successor.Timeline.ClusterId));
    }

    private static Proposal GuardReconnect(StatusFacts facts, Proposal step)
    {
        // The running cluster has never removed these hosts, so they have another cluster's member list, and could regain its quorum.
        EtcdMember[] unlisted = [.. step.Members.Intersect(facts.ListVerdict.InDoubtWith(HostContent.Unreachable))];
        if (unlisted.Length > 0)
        {
            step = step.If(Questions.UnlistedDataIsWanted.About(Proposals.Names(unlisted)));
            step = step with { Description = "First stop the running members, or two clusters may accept writes. " + step.Description };
        }
        else if (facts.Data.Break is not null)
        {
            step = step.Noting("It may have the lost data, so first cut it off from the peer port, or stop the running members.");
        }

        if (step.Members.Any(facts.TimedOutHosts.Contains))
        {
            step = step.Noting($"If the network is only slow, {Proposals.LongerTimeout}.");
        }

        return step;
    }

    // A finding whose own steps cannot run blocks nothing, or the operator would be left with no step at all.
    private static Finding BlockByEarlierFindings(Finding finding, IEnumerable<Finding> earlier)
    {
        StepBlocker[] blockers =
            [.. earlier.Where(other => CanAct(other.Steps)).Select(other => other.BlocksLaterSteps).OfType<StepBlocker>()];
        List<Proposal> steps = [];
        foreach (Proposal step in finding.Steps)
        {
            StepBlocker? first = Array.Find(blockers, blocker => blocker.Covers(step));
            steps.Add(first is null ? step : step with { Blocker = first.Reason });
        }

        return finding with { Steps = steps };
    }

    /// <summary>Links a symptom to its cause, and drops or postpones the steps that the cause makes unnecessary.</summary>
    private static Finding Explain(StatusFacts facts, Finding symptom, Finding[] causes, Finding? outage)
    {
        HashSet<string> stopped = [.. causes.SelectMany(cause => cause.Stops)];
        bool isAboutCluster = symptom.Members.Count == 0;
        bool isExplained = isAboutCluster ? WouldRegainQuorum(facts, stopped) : stopped.IsSupersetOf(symptom.Members);
        if (isExplained)
        {
            Finding first = causes.First(cause => isAboutCluster || cause.Stops.Intersect(symptom.Members).Any());
            IEnumerable<Proposal> useful = symptom.Steps.Where(
                step => !StartsOrInspectsOnly(step, member => stopped.Contains(member.Name) || facts.Runs(member)));
            return symptom with { CausedBy = first.Id, Steps = [.. useful.Select(PostponeBehindCause)] };
        }

        // The symptom is still open, so only the steps for members with a known cause are dropped.
        IEnumerable<Proposal> open = symptom.Steps.Where(
            step => step.Members.Count == 0 || !StartsOrInspectsOnly(step, member => stopped.Contains(member.Name)));
        symptom = symptom with { Steps = [.. open] };
        bool awaitsQuorum = facts.Topology.Members.Any(m => symptom.Members.Contains(m.Name) && DownMembers.AwaitsQuorum(facts, m));
        return awaitsQuorum && symptom.CausedBy is null ? symptom with { CausedBy = outage?.Id } : symptom;
    }

    private static bool StartsOrInspectsOnly(Proposal step, Func<EtcdMember, bool> isAffected)
        => step.Kind is EtcdActionKind.Start or EtcdActionKind.Inspect && step.Members.All(isAffected);

    private static Proposal PostponeBehindCause(Proposal step)
    {
        bool helpsOtherHosts =
            step.Kind is EtcdActionKind.Reconnect or EtcdActionKind.Start or EtcdActionKind.Stop or EtcdActionKind.Inspect;

        // Removing the cause starts etcd on its present data, so it cannot replace a step that recovers earlier data.
        bool recoversEarlierData = step.Answers.HasFlag(EarlierDataIsWanted);
        return helpsOtherHosts || recoversEarlierData ? step : step.If(Questions.CauseRemains);
    }

    private static bool WouldRegainQuorum(StatusFacts facts, HashSet<string> stopped)
    {
        EtcdMember[] voters = [.. facts.Voters];
        int returning = voters.Count(voter => stopped.Contains(voter.Name) || OnlyWaitsForOthers(voter));
        return voters.Any(voter => stopped.Contains(voter.Name)) && QuorumRule.IsMajority(returning, voters.Length);

        bool OnlyWaitsForOthers(EtcdMember voter) => facts.Runs(voter) && StartVerdict.HasUsableData(facts, voter);
    }

    private static EtcdFinding ToEtcdFinding(StatusFacts facts, Finding finding) => new()
    {
        Id = finding.Id,
        Severity = finding.Severity,
        Members = finding.Members,
        IsCause = finding.IsCause,
        CausedBy = finding.CausedBy,
        Evidence = finding.Evidence,
        Runbook = finding.Runbook ?? Runbooks.For(finding.Id, facts.Topology),
        Actions = ToActions(facts, finding.Steps),
    };

    private static EtcdAction[] ToActions(StatusFacts facts, IReadOnlyList<Proposal> steps)
        => [.. steps.Select((step, index) => step.ToAction(facts, TimingOf(steps, index))).DistinctBy(action => action.Key)];

    private static EtcdActionTiming TimingOf(IReadOnlyList<Proposal> steps, int index)
    {
        Proposal step = steps[index];
        if (step.IsBlocked)
        {
            return EtcdActionTiming.Blocked;
        }

        bool hasBetter = FindBetterRestore(steps, index) is not null;
        bool isPostponed = step.Conditions.Any(condition => condition.Postpones);
        return hasBetter || isPostponed ? EtcdActionTiming.Later : EtcdActionTiming.Now;
    }
}
