using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using Xunit.Sdk;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// Checks the guard and the diagnosis in every state of three members, and in a sample of the states of five. In each state, the guard must
/// refuse what breaks a rule of the architecture, and following the advice must lead to a healthy cluster without a refused command.
/// The cluster is either one that EtcdHa manages, or a stacked one.
/// </summary>
public sealed class DecisionTests(ITestOutputHelper output)
{
    private const int MaxCommands = 6;

    // tests/Tiers.ps1 runs each share as a job. The stacked rows take three times as long, so every share gets some of them.
    public static IEnumerable<TheoryDataRow<string, string, bool>> Situations => (
        from isStacked in (bool[])[false, true]
        from unfinished in Enum.GetValues<Unfinished>()
        from workstation in Enum.GetNames<Workstation>()
        where !isStacked || ModelCluster.CanBeStacked(unfinished)
        select (unfinished, workstation, isStacked))
        .Select((row, index) => new TheoryDataRow<string, string, bool>(row.unfinished.ToString(), row.workstation, row.isStacked)
        {
            Traits = { ["share"] = [$"{(index % 4) + 1}"] },
        });

    [Theory]
    [Soak]
    [MemberData(nameof(Situations))]
    public void Every_state_of_three_members_is_guarded_and_can_be_recovered_by_the_advice(
        string unfinished, string workstation, bool isStacked)
        => Check(StatesOfThree(unfinished, workstation, isStacked), MaxCommands);

    [Theory]
    [Integration]
    [MemberData(nameof(Situations))]
    public void Every_307th_state_of_three_members_is_guarded_and_can_be_recovered_by_the_advice(
        string unfinished, string workstation, bool isStacked)
        => Check(Tier.Sample(StatesOfThree(unfinished, workstation, isStacked), 307), MaxCommands);

    [Fact]
    public void Sampled_states_of_three_members_are_guarded_and_can_be_recovered_by_the_advice()
        => Check(Sample(1_000, members: 3), MaxCommands);

    [Fact]
    [Integration]
    public void Sampled_states_of_five_members_are_guarded_and_can_be_recovered_by_the_advice()
        => Check(Sample(500, members: 5), MaxCommands + 2);

    [Fact]
    [Soak]
    public void Many_sampled_states_of_five_members_are_guarded_and_can_be_recovered_by_the_advice()
        => Check(Sample(20_000, members: 5), MaxCommands + 2);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Every_combination_of_causes_slow_hosts_missing_disks_and_empty_starts_can_be_recovered_by_the_advice(bool isStacked)
        => Check(ModelCluster.WithTroubles(isStacked), MaxCommands);

    private static IEnumerable<ModelCluster> StatesOfThree(string unfinished, string workstation, bool isStacked)
    {
        IEnumerable<ModelCluster> states = ModelCluster.AllOfThree()
            .Select(hosts => new ModelCluster(hosts, Enum.Parse<Unfinished>(unfinished), Enum.Parse<Workstation>(workstation)));

        // The first node of a stacked cluster has another manifest than the others, so each host takes that place once.
        return !isStacked ? states :
            from state in states
            from first in state.Indexes.DistinctBy(i => state.Hosts[i])
            select (state with { Hosts = [.. state.Hosts[first..], .. state.Hosts[..first]] }).Stacked();
    }

    // Half of the sampled hosts are healthy. Otherwise, almost no sampled cluster would have a quorum.
    private static IEnumerable<ModelCluster> Sample(int count, int members)
    {
        var random = new Random(25);
        IEnumerable<ModelCluster> states = Enumerable.Range(0, count).Select(_ => new ModelCluster(
            [.. Enumerable.Range(0, members).Select(_ => random.Next(2) == 0 ? ModelHost.Healthy : Any(ModelCluster.HostStates))],
            Any(Enum.GetValues<Unfinished>()), Any(Enum.GetValues<Workstation>())));
        return states.Select((state, i) => i % 2 == 0 && ModelCluster.CanBeStacked(state.Unfinished) ? state.Stacked() : state);

        T Any<T>(T[] values) => values[random.Next(values.Length)];
    }

    private void Check(IEnumerable<ModelCluster> states, int maxCommands)
    {
        ModelCluster[] possible = [.. states.Where(state => state.IsPossible)];
        Dictionary<(string, bool), int> known = [];
        List<(string Rule, string Example)> failures = [];
        int longest = 0;
        foreach (ModelCluster state in possible)
        {
            List<string> trace = [];
            try
            {
                StatusFacts facts = ModelFacts.Of(state);
                CheckGuard(state, facts);
                foreach (bool hostsReturn in state.Hosts.All(h => h.IsReachable) ? [true] : (bool[])[true, false])
                {
                    trace.Clear();
                    int commands = Follow(state, facts, hostsReturn, known, trace);
                    Assert.True(commands <= maxCommands, $"the advice needs {commands} commands");
                    longest = Math.Max(longest, commands);
                }
            }
            catch (XunitException e)
            {
                failures.Add((e.Message, string.Join("\n    ", trace.DefaultIfEmpty($"{state}"))));
            }
        }

        output.WriteLine($"{possible.Length} states; the longest way out has {longest} commands");
        Assert.True(failures.Count == 0, string.Join(
            '\n', failures.GroupBy(f => f.Rule).Select(same => $"{same.Count()} states: {same.Key}\n    {same.First().Example}")));
    }

    // Follows the advice until the cluster is healthy, and returns the number of commands.
    private static int Follow(
        ModelCluster state, StatusFacts? facts, bool hostsReturn, Dictionary<(string, bool), int> known, List<string> trace)
    {
        (string, bool) key = (state.ToString(), hostsReturn || state.Hosts.All(h => h.IsReachable));
        if (known.TryGetValue(key, out int commands))
        {
            return commands;
        }

        Assert.False(trace.Contains(key.Item1), "the advice runs in a circle");
        trace.Add(key.Item1);
        facts ??= ModelFacts.Of(state);
        IReadOnlyList<EtcdFinding> findings = ClusterDiagnosis.Diagnose(facts);
        CheckQuestions(findings);
        StatusRules.Check(facts, findings);
        var model = new ModelOperator(state, facts);
        bool isDone = !state.Hosts.Any(h => h.IsControlPlaneStopped)
            && state is { IsHealthy: true, Unfinished: Unfinished.None or Unfinished.Repair };
        Assert.True(isDone || ClusterDiagnosis.StateOf(facts, findings) != EtcdClusterState.Ok, "the state is Ok, but the cluster is not");
        Assert.True(
            !isDone || findings.All(f => !f.IsProblem || f.Id == EtcdFindingId.NoFaultTolerance), "a healthy cluster has a problem");
        if (isDone)
        {
            known[key] = 0;
            return 0;
        }

        foreach (EtcdAction action in Planner.NextSteps(findings))
        {
            EtcdFinding finding = findings.First(f => f.Actions.Contains(action));
            if (!model.AllHold(finding, action.Condition, hostsReturn))
            {
                continue;
            }

            trace.Add($"  {finding.Id}: {action}");
            if (model.Run(finding, action, hostsReturn) is { } next)
            {
                commands = Follow(next, null, hostsReturn, known, trace) + (action.Cmdlet.Length > 0 ? 1 : 0);
                known[key] = commands;
                return commands;
            }
        }

        trace.AddRange(findings.Where(f => f.IsProblem)
            .Select(f => $"  ({f.Id} {f.Members}: {string.Join(" | ", f.Actions.Select(a => $"{a.Kind} {a.Condition} {a.Blocker}"))})"));
        throw new XunitException("there is no way out");
    }

    // Resuming a restore discards data, and may still come before abandoning it.
    private static void CheckQuestions(IEnumerable<EtcdFinding> findings)
    {
        foreach (EtcdFinding finding in findings)
        {
            Assert.False(
                finding.Actions.Any(action => action is { DataLoss.Length: > 0, Condition: EtcdActionCondition.None }),
                $"rule 8: a step of {finding.Id} discards data without a condition");
            IEnumerable<EtcdAction> later = finding.Actions.Where(action => action.Timing != EtcdActionTiming.Blocked)
                .SkipWhile(action => action.DataLoss.Length == 0)
                .Where(action => finding.Id != EtcdFindingId.RestoreUnfinished || action.Condition != EtcdActionCondition.ChangeIsUnwanted);
            Assert.True(
                later.All(action => action.DataLoss.Length > 0),
                $"rule 8: a step of {finding.Id} discards data before a step that discards nothing");
        }
    }

    private static void CheckGuard(ModelCluster state, StatusFacts facts)
    {
        int[] all = [.. state.Indexes], reachable = [.. all.Where(i => state.Hosts[i].IsReachable)];
        foreach (int i in reachable)
        {
            ModelHost host = state.Hosts[i];
            Refuses(
                host.Data == Data.Foreign, "rule 2: a host of another cluster is changed", [i], Stop, Operate, Install, CopyFiles,
                UninstallCluster, ClusterOperation.Restore);
            Refuses(host.Data != state.Expected, "rule 4: a member is installed without its data", [i], Install);
        }

        Refuses(
            state.IsStacked, "what kubeadm has installed is changed", all,
            Install, Upgrade, AddMember, RenewCertificates, RotateCa, ConfigureKubelet, UninstallCluster);
        Refuses(
            state.IsStacked && state.Hosts[0] is { IsReachable: true, Data: Data.Empty, Pod: not Pod.NoManifest },
            "rule 4: the node of kubeadm init is started without its data", [0], Operate);
        int empty = reachable.Count(i => state.Hosts[i].Data == Data.Empty);
        Refuses(2 * empty > all.Length, "rule 4: a majority without data can be started", all, Operate, Upgrade, RotateCa);
        Refuses(
            state.Workstation == Workstation.OldCertificates && state.Hosts.Any(h => h.IsUsable && h.Data != Data.Older),
            "rule 2: newer certificates are replaced",
            all,
            Install, CopyFiles, Upgrade, AddMember, RepairMember, ClusterOperation.Restore);
        Refuses(
            state.Workstation == Workstation.OldClusterId
                && 2 * reachable.Count(i => state.Hosts[i] is { Data: Data.Own, Pod: Pod.Running }) > all.Length,
            "rule 2: a topology from before a restore is applied", all, Install, Operate, Stop, RepairMember, UninstallCluster);
        Refuses(
            state.Live == state.Expected
                && reachable.Any(i => state.IsHeld(i) && state.IsServing(i))
                && reachable.Any(i => !state.IsHeld(i) && state.IsServing(i)),
            "rule 3: another command finishes an upgrade", all, Install, AddMember, RotateCa);
        foreach (int i in all.Where(i => state.Live == state.Expected && state.IsServing(i)))
        {
            bool isAllowed = QuorumRule.Decide(new(EtcdQuorumAction.Stop, facts.Topology.Members[i]), facts.View, TimeSpan.Zero).IsAllowed;
            Assert.True(
                !isAllowed || state.With([i], h => h with { Pod = Pod.Stopped }).Live is not null, "rule 4: a stop takes away the quorum");
        }

        void Refuses(bool applies, string rule, int[] targets, params ClusterOperation[] operations)
        {
            if (!applies)
            {
                return;
            }

            foreach (ClusterOperation operation in operations)
            {
                ChangeRequest request = new(operation, [.. targets.Select(i => facts.Topology.Members[i])]);
                Assert.True(request.Refusal(facts) is not null, $"{rule} by {operation}");
            }
        }
    }
}
