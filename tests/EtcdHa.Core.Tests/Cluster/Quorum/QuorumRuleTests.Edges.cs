using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using static EtcdHa.EtcdQuorumAction;
using static EtcdHa.EtcdQuorumReason;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

// Learners, several members at once, and the limits of each condition.
public sealed partial class QuorumRuleTests
{
    // L is a healthy learner, and l is one that is down. The action targets the first members.
    [Theory]
    [InlineData("LSS", Promote, 1, EnoughHealthyMembers, 3, 2)]
    [InlineData("LSSN", Promote, 1, EnoughHealthyMembers, 3, 3)]
    [InlineData("lSSN", Promote, 1, TooFewHealthyMembers, 2, 3)]
    [InlineData("lSS", Promote, 1, EnoughHealthyMembers, 2, 2)]
    [InlineData("SSS", Promote, 1, EnoughHealthyMembers, 3, 2)]
    [InlineData("LSSS", Remove, 1, EnoughHealthyMembers, 3, 2)]
    [InlineData("LSSS", Stop, 1, NonVotingMember, 3, 2)]
    [InlineData("LSS", Stop, 2, TooFewHealthyMembers, 1, 2)]
    [InlineData("SSSS", Remove, 1, EnoughHealthyMembers, 3, 2)]
    [InlineData("S", Remove, 1, TooFewHealthyMembers, 0, 1)]
    [InlineData("SSN", Defragment, 1, TooFewHealthyMembers, 1, 2)]
    public void Learners_count_only_when_they_are_promoted(
        string members, EtcdQuorumAction step, int touched, EtcdQuorumReason reason, int staying, int quorum)
    {
        ClusterView view = WithLearners(members);

        EtcdQuorumDecision decision = QuorumRule.Decide(new(step, [.. view.Quorum.Topology.Members.Take(touched)]), view);

        Assert.Equal((reason, staying, quorum), (decision.Reason, decision.Remaining, decision.Quorum));
    }

    [Fact]
    public void A_single_member_waits_for_its_learner_before_the_promotion()
    {
        EtcdQuorumDecision decision = Decide(WithLearners("lS"), Promote);

        Assert.Equal((EtcdQuorumVerdict.Wait, TooFewHealthyMembers), (decision.Verdict, decision.Reason));
        Assert.Contains("infra0", decision.Remedy, StringComparison.Ordinal);
        Assert.Equal(EnoughHealthyMembers, Decide(WithLearners("LS"), Promote).Reason);
    }

    [Fact]
    public void Only_the_voters_that_are_down_are_named()
    {
        EtcdQuorumDecision decision = Decide(WithLearners("SSNl"), Restart);

        Assert.EndsWith("quorum 2: infra2: down", decision.Text, StringComparison.Ordinal);
        Assert.Contains("infra2", decision.Remedy, StringComparison.Ordinal);
        Assert.DoesNotContain("Remove-EtcdMember", decision.Remedy, StringComparison.Ordinal);
        Assert.EndsWith("needed 2", Decide(View("SSS"), Defragment).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(5, null, EnoughHealthyMembers)]
    [InlineData(1, 1, EnoughHealthyMembers)]
    [InlineData(5, 6, NotStable)]
    public void The_stability_period_ends_at_its_exact_length(int seconds, int? required, EtcdQuorumReason expected)
    {
        ClusterView view = View("SSS") with { StableFor = TimeSpan.FromSeconds(seconds) };
        TimeSpan? period = required is { } length ? TimeSpan.FromSeconds(length) : null;

        Assert.Equal(expected, QuorumRule.Decide(new(Restart, view.Quorum.Topology.Members[0]), view, period).Reason);
    }

    // A host is - without etcd, + with a manifest, and ? if it was not inspected.
    [Theory]
    [InlineData("NNN", "---", true, true)]
    [InlineData("NNN", "--+", false, true)]
    [InlineData("NNN", "--?", false, true)]
    [InlineData("NNN", "-++", false, false)]
    [InlineData("NNN", "-??", false, false)]
    [InlineData("NN?", "---", false, true)]
    [InlineData("NNNl", "--++", false, true)]
    public void A_host_counts_as_down_only_if_it_was_inspected(string members, string hosts, bool isNothingRunning, bool tooFewRun)
    {
        ClusterView view = WithLearners(members) with
        {
            Hosts = hosts.Index()
                .Where(h => h.Item != '?')
                .ToDictionary(h => $"infra{h.Index}", h => HealthyHost with { Manifest = h.Item == '+' ? "" : null }),
        };

        Assert.Equal((isNothingRunning, tooFewRun), (Decide(view, Restart).Reason == ClusterNotRunning, view.TooFewRun));
    }

    [Fact]
    public void The_state_of_a_host_matters_only_for_actions_that_stop_its_member()
    {
        ClusterView view = On(View("SSS"), HealthyHost with { IsKubeletRunning = false });
        HostEtcd running = HostWith("");
        ClusterView five = View("SSSSS") with
        {
            Hosts =
                new Dictionary<string, HostEtcd> { ["infra0"] = HealthyHost, ["infra1"] = HealthyHost with { IsKubeletRunning = false } },
        };

        Assert.Equal(EnoughHealthyMembers, Decide(view, Remove).Reason);
        Assert.Equal(
            EnoughHealthyMembers, QuorumRule.Decide(new(Restart, view.Quorum.Topology.Members[0]) { NeedsKubelet = false }, view).Reason);
        Assert.Equal(EnoughHealthyMembers, Decide(On(view, running with { All = running.Own }), Restart).Reason);
        Assert.Equal(KubeletDown, QuorumRule.Decide(new(Stop, [.. five.Quorum.Topology.Members.Take(2)]), five).Reason);
    }

    [Theory]
    [InlineData("SSSSS", Remove, 1, "infra0", EnoughHealthyMembers)]
    [InlineData("SSSSS", Remove, 1, "infra1", DataCorrupt)]
    [InlineData("SSSSS", Remove, 2, "infra0", DataCorrupt)]
    [InlineData("SSSSS", Stop, 1, "infra0", DataCorrupt)]
    [InlineData("NSSSS", Stop, 1, "", DataCorrupt)]
    [InlineData("NSSSS", Restart, 2, "", DataCorrupt)]
    public void With_corrupt_data_only_the_member_that_differs_is_removed(
        string members, EtcdQuorumAction step, int touched, string differs, EtcdQuorumReason expected)
    {
        ClusterView view = View(members) with { IsCorrupt = true };

        Assert.Equal(
            expected,
            QuorumRule.Decide(new(step, [.. view.Quorum.Topology.Members.Take(touched)]) { DivergentMembers = [differs] }, view).Reason);
    }

    [Theory]
    [InlineData("SSNS", "2", 3)]
    [InlineData("SSNS", "3", 2)]
    [InlineData("SSNS", "9", 3)]
    public void A_member_that_is_not_in_the_topology_is_found_by_its_ID(string members, string id, int staying)
    {
        var removal = new Disruption(Remove, []) { UnknownMemberId = id };

        Assert.Equal((staying, id), (QuorumRule.Decide(removal, View(members, inTopology: 2)).Remaining, removal.Names));
    }

    [Fact]
    public void A_requested_leadership_transfer_keeps_the_cluster_stable_and_a_quorum_loss_counts_from_its_start()
    {
        var second = TimeSpan.FromSeconds(1);
        ClusterView earlier = View("SSS") with { StableFor = second, SuccessorId = "1" };

        Assert.Equal(2 * second, (earlier with { Leader = ("1", 6) }).After(earlier, second).StableFor);
        Assert.Equal(TimeSpan.Zero, (earlier with { Leader = ("1", 7) }).After(earlier, second).StableFor);
        Assert.Equal(TimeSpan.Zero, (earlier with { Leader = null }).After(earlier with { Leader = null }, second).StableFor);
        Assert.Equal(TimeSpan.Zero, View("NNN").After(earlier, second).LostFor);
        Assert.Equal(TimeSpan.Zero, earlier.After(View("NNN"), second).LostFor);
        Assert.Same(earlier, earlier.After(null, second));
    }

    [Fact]
    public void A_view_summarizes_its_members()
    {
        string[] versions = ["3.5.0", "3.6.0", "3.7.0"];
        ClusterView view = Change(
            View("NSS"), (m, i) => m with { IsLeader = i == 2, Health = Health() with { Version = versions[i], Alarms = ["NOSPACE"] } });
        IReadOnlyList<EtcdMember> members = view.Quorum.Topology.Members;

        Assert.Same(members[2], view.Endpoint);
        Assert.Equal("infra1", View("NSS").Endpoint?.Name);
        Assert.Equal(["NOSPACE"], view.Alarms);
        Assert.Equal(5, view.DataMinor);
        Assert.Equal(7, Change(view, (m, i) => m with { Health = m.Health! with { StorageVersion = versions[i] } }).DataMinor);
        Assert.Equal([false, true, true], view.Quorum.Members.Select(ClusterView.IsHealthy));
        Assert.Equal([true, false, true], View("NNN").WithHealthy([members[0], members[2]]).Quorum.Members.Select(ClusterView.IsHealthy));
    }

    [Fact]
    public void A_member_that_does_not_answer_has_no_alarms()
        => Assert.Empty(Change(View("NSS"), (m, _) => m with { Health = null }).Alarms);

    [Fact]
    public void The_removal_of_a_member_that_is_down_keeps_the_cluster_stable()
    {
        var second = TimeSpan.FromSeconds(1);

        Assert.NotEqual(TimeSpan.Zero, View("SS").After(View("SSN"), second).StableFor);
        Assert.Equal(TimeSpan.Zero, View("SS").After(View("SSS"), second).StableFor);
    }

    [Fact]
    public void A_disruption_of_one_member_does_not_include_a_member_whose_ID_is_unknown()
    {
        ClusterView view = Change(View("SSN"), (m, i) => i == 2 ? m with { Id = null } : m);

        Assert.Equal(["infra0"], new Disruption(Restart, view.Quorum.Topology.Members[0]).EntriesIn(view).Select(m => m.Name));
    }

    [Fact]
    public void A_downgrade_is_not_refused_while_the_storage_version_of_a_running_member_is_unknown()
    {
        ClusterView view = Change(
            View("NSS"),
            (m, i) => m with { Health = i == 0 ? null : Health() with { Version = "3.6.11", StorageVersion = i == 1 ? "3.6.0" : null } });
        EtcdTopology topology = view.Quorum.Topology with { ImageTag = "3.5.32-0" };

        Assert.Null(RestartRule.Refusal("h", topology.Members[0], EtcdManifest.Write(topology, topology.Members[0]), HealthyHost, view));
    }

    private static EtcdEndpointHealth Health() => new() { Endpoint = "", Healthy = true, Took = default };

    private static ClusterView WithLearners(string members) => Change(
        View(members.Replace('L', 'N').Replace('l', 'N')),
        (m, i) => members[i] is 'L' or 'l' ? m with { IsLearner = true, Health = Health() with { Healthy = members[i] == 'L' } } : m);

    private static ClusterView Change(ClusterView view, Func<EtcdQuorumMember, int, EtcdQuorumMember> change)
        => view with { Quorum = view.Quorum with { Members = [.. view.Quorum.Members.Select(change)] } };
}
