using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using static EtcdHa.EtcdQuorumAction;
using static EtcdHa.EtcdQuorumReason;
using static EtcdHa.EtcdQuorumVerdict;
using static EtcdHa.EtcdServingState;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

/// <summary>The quorum arithmetic: a disruption is allowed only if enough other members are known to be healthy.</summary>
public sealed partial class QuorumRuleTests
{
    private static readonly HostEtcd HealthyHost = new([], [], IsKubeletRunning: true, "", new DataOwnership(EtcdDataOwner.ThisMember, ""));

    // S is healthy, N is not, and ? could not be queried. The action targets the first members.
    public static TheoryData<string, EtcdQuorumAction, int, EtcdQuorumVerdict, EtcdQuorumReason, int, int> Cases { get; } = new()
    {
        { "SSS", Restart, 1, Allow, EnoughHealthyMembers, 2, 2 },
        { "SSS", Stop, 1, Allow, EnoughHealthyMembers, 2, 2 },
        { "SSS", Stop, 2, Deny, TooFewHealthyMembers, 1, 2 },
        { "SSSSS", Stop, 2, Allow, EnoughHealthyMembers, 3, 3 },
        { "SSSSS", Stop, 3, Deny, TooFewHealthyMembers, 2, 3 },

        // A member that is down may be disrupted, but the others may be needed for the quorum.
        { "SSN", Restart, 1, Wait, TooFewHealthyMembers, 1, 2 },
        { "NSS", Restart, 1, Allow, EnoughHealthyMembers, 2, 2 },
        { "NSS", Stop, 1, Allow, EnoughHealthyMembers, 2, 2 },
        { "SSSSN", Restart, 1, Allow, EnoughHealthyMembers, 3, 3 },
        { "SSSNN", Restart, 1, Wait, TooFewHealthyMembers, 2, 3 },

        // A member that could not be queried counts neither as healthy nor as evidence of a quorum loss.
        { "SS?", Restart, 1, Wait, StateUnknown, 1, 2 },
        { "?SS", Stop, 1, Allow, EnoughHealthyMembers, 2, 2 },
        { "???", Stop, 1, Wait, MembersUnknown, 0, 2 },
        { "N??", Stop, 1, Wait, MembersUnknown, 0, 2 },

        // If the quorum is certainly lost, a restart does no further harm.
        { "NN?", Restart, 1, Allow, QuorumAlreadyLost, 0, 2 },
        { "NNN", Restart, 1, Allow, QuorumAlreadyLost, 0, 2 },

        // Clusters of one and two members have no fault tolerance.
        { "S", Restart, 1, Deny, TooFewHealthyMembers, 0, 1 },
        { "SS", Restart, 1, Deny, TooFewHealthyMembers, 1, 2 },

        // A defragmentation can wait, so it requires all other members to be healthy.
        { "SSS", Defragment, 1, Allow, EnoughHealthyMembers, 2, 2 },
        { "SSSSN", Defragment, 1, Wait, TooFewHealthyMembers, 3, 4 },
        { "SS", Defragment, 1, Deny, TooFewHealthyMembers, 1, 2 },
        { "NNN", Defragment, 1, Wait, TooFewHealthyMembers, 0, 2 },

        // A membership change is checked against the resulting cluster size.
        { "SSS", Add, 0, Allow, EnoughHealthyMembers, 3, 3 },
        { "SSN", Add, 0, Wait, TooFewHealthyMembers, 2, 3 },
        { "S", Add, 0, Allow, EnoughHealthyMembers, 1, 1 },
        { "SS", Add, 0, Allow, EnoughHealthyMembers, 2, 2 },
        { "NSS", Remove, 1, Allow, EnoughHealthyMembers, 2, 2 },
        { "SSN", Remove, 1, Wait, TooFewHealthyMembers, 1, 2 },
        { "SSS", Remove, 1, Allow, EnoughHealthyMembers, 2, 2 },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void An_action_is_allowed_only_if_enough_other_members_are_known_to_be_healthy(
        string members, EtcdQuorumAction step, int touched, EtcdQuorumVerdict verdict, EtcdQuorumReason reason, int staying, int quorum)
    {
        ClusterView view = View(members);

        EtcdQuorumDecision decision = QuorumRule.Decide(new Disruption(step, [.. view.Quorum.Topology.Members.Take(touched)]), view);

        Assert.Equal((verdict, reason, staying, quorum), (decision.Verdict, decision.Reason, decision.Remaining, decision.Quorum));
        Assert.NotEmpty(decision.Text);
        Assert.Equal(verdict == Allow, decision.Remedy.Length == 0);
    }

    [Fact]
    public void No_member_is_added_until_a_dead_member_has_been_removed()
    {
        EtcdQuorumDecision add = Decide(View("NSS"), Add);

        Assert.Equal(Wait, add.Verdict);
        Wording.Approve(add.Text);
        Wording.Approve(add.Remedy);
        Assert.Equal(Allow, Decide(View("NSS"), Remove).Verdict);
    }

    [Theory]
    [InlineData("SSN", Deny)]
    [InlineData("SSNNS", Wait)]
    public void A_restart_does_not_wait_if_it_needs_a_member_that_was_stopped_on_purpose(string members, EtcdQuorumVerdict expected)
    {
        ClusterView view = View(members);
        var hosts = new Dictionary<string, HostEtcd>(view.Hosts) { ["infra2"] = HealthyHost with { Manifest = null, Stopped = "" } };

        Assert.Equal(expected, Decide(view with { Hosts = hosts }, Restart).Verdict);
    }

    [Fact]
    public void A_healthy_member_is_not_removed_while_another_member_is_dead()
        => Wording.Approve(Decide(View("SSN"), Remove).ToString());

    [Fact]
    public void Voters_that_are_not_in_the_topology_count_toward_the_quorum_size()
    {
        // Two of five voters are down and not in the topology, so the quorum needs all three of the topology's members.
        ClusterView view = View("SSSNN", inTopology: 3);

        Assert.Equal((Wait, 3), (Decide(view, Restart).Verdict, Decide(view, Restart).Quorum));
    }

    [Fact]
    public void A_restart_waits_until_the_cluster_is_stable_or_the_quorum_loss_has_lasted()
    {
        Assert.Equal((Wait, NotStable), Verdict(View("SSS") with { StableFor = TimeSpan.FromSeconds(4) }));
        Assert.Equal((Wait, NoStableLeader), Verdict(View("SSS") with { Leader = null }));
        Assert.Equal((Wait, NotStable), Verdict(View("NNN") with { LostFor = TimeSpan.FromSeconds(29) }));
        Assert.Equal((Allow, QuorumAlreadyLost), Verdict(View("NNN") with { LostFor = TimeSpan.FromSeconds(30) }));

        // If etcd runs on only one of three hosts, the loss is not caused by an election, so the wait is shorter.
        HostEtcd off = HealthyHost with { Manifest = null };
        ClusterView gone = View("NNN") with
        {
            Hosts = new Dictionary<string, HostEtcd> { ["infra1"] = off, ["infra2"] = off },
            LostFor = TimeSpan.FromSeconds(4),
        };
        Assert.Equal((Wait, NotStable), Verdict(gone));
        Assert.Equal((Allow, QuorumAlreadyLost), Verdict(gone with { LostFor = TimeSpan.FromSeconds(5) }));
    }

    [Fact]
    public void Non_voters_may_be_restarted_and_corrupt_data_blocks_the_disruption_of_healthy_voters()
    {
        ClusterView view = View("SSS");
        EtcdQuorumMember[] members = [.. view.Quorum.Members];
        ClusterView learner = view with { Quorum = view.Quorum with { Members = [members[0] with { IsLearner = true }, .. members[1..]] } };
        ClusterView removed = view with { Quorum = view.Quorum with { Members = members[1..] } };

        Assert.Equal((Allow, NonVotingMember), Verdict(learner));
        Assert.Equal((Allow, NonVotingMember), Verdict(removed));
        Assert.Equal((Deny, DataCorrupt), Verdict(view with { IsCorrupt = true }));

        // Restarting a member that is down does no harm.
        Assert.Equal((Allow, EnoughHealthyMembers), Verdict(View("NSS") with { IsCorrupt = true }));

        // A healthy member is removed only if its data is known to differ.
        Assert.Equal(DataCorrupt, Decide(view with { IsCorrupt = true }, Remove).Reason);
        Assert.Equal(EnoughHealthyMembers, Decide(View("NSS") with { IsCorrupt = true }, Remove).Reason);
    }

    [Fact]
    public void A_restart_waits_if_the_kubelet_is_down_or_the_host_runs_two_etcd_processes()
    {
        ClusterView view = View("SSS");
        EtcdProcess etcd = EtcdProcess.Read(new("infra0", "etcd|10|100||yes|94B|etcd\u001f--name\u001finfra0\u001e\u001e\n"))[0];

        Assert.Equal((Wait, KubeletDown), Verdict(On(view, HealthyHost with { IsKubeletRunning = false })));
        Assert.Equal((Wait, MultipleEtcdProcesses), Verdict(On(view, HealthyHost with { All = [etcd, etcd with { Id = 11 }] })));
        Assert.Contains(
            "infra0 (process 10,",
            Decide(On(view, HealthyHost with { All = [etcd, etcd with { Id = 11 }] }), Restart).Text,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_stability_period_continues_only_while_the_leader_and_healthy_members_stay_the_same()
    {
        ClusterView first = View("SSS") with { StableFor = TimeSpan.Zero, LostFor = TimeSpan.Zero };
        var second = TimeSpan.FromSeconds(1);

        Assert.Equal(second, first.After(first, second).StableFor);
        Assert.Equal(TimeSpan.Zero, first.After(first with { Leader = ("1", 6) }, second).StableFor);
        Assert.Equal(TimeSpan.Zero, first.After(View("SSN"), second).StableFor);
        Assert.Equal(
            TimeSpan.FromSeconds(2), (View("NNN") with { LostFor = default }).After(View("NNN") with { LostFor = second }, second).LostFor);
    }

    [Theory]
    [InlineData("3.6.8 3.6.8 3.6.8", null, "3.7.0", "3.6.11, then 3.7.0")]
    [InlineData("3.6.8 3.6.14 3.6.14", null, "3.7.0", "3.6.11, then 3.7.0")]
    [InlineData("3.6.11 3.7.0 3.7.0", null, "3.7.0", null)]
    [InlineData("3.5.24 3.5.24 3.5.24", null, "3.7.0", "3.5.32, then 3.6.11, then 3.7.0")]
    [InlineData("3.4.23 3.4.23 3.4.23", null, "3.5.30", null)]
    [InlineData("3.4.23 3.4.23 3.4.23", null, "3.8.0", "3.5.32, then 3.6.11, then 3.7.4, then 3.8.0")]
    [InlineData("3.5.30 3.5.30 3.5.30", null, "3.5.16", null)]

    // A restart with a changed argument, in a cluster that someone else has partly upgraded.
    [InlineData("3.7.0 3.6.8 3.6.8", null, "3.7.0", null)]

    // A rollback is allowed while a member still runs the old version, or after a downgrade is enabled.
    [InlineData("3.7.0 3.7.0 3.6.11", null, "3.6.11", null)]
    [InlineData("3.7.0 3.7.0 3.7.0", "3.7.0", "3.6.14", "-Downgrade")]
    [InlineData("3.7.0 3.7.0 3.7.0", "3.6.0", "3.6.14", null)]

    // etcd does not raise the cluster version while a member's version is unknown.
    [InlineData("? 3.5.30 3.5.30", null, "3.4.23", null)]
    [InlineData("3.5.30 3.5.30 3.5.30", null, "3.4.23", "-Downgrade")]
    public void A_new_etcd_version_is_refused_unless_it_is_on_a_supported_upgrade_or_downgrade_path(
        string running, string? storage, string desired, string? reported)
    {
        ClusterView view = View("SSS");
        EtcdEndpointHealth[] health =
            [.. running.Split(' ').Select(v => new EtcdEndpointHealth
            {
                Endpoint = "",
                Healthy = true,
                Took = default,
                Version = v == "?" ? null : v,
                StorageVersion = storage,
            })];
        view = view with { Quorum = view.Quorum with { Members = [.. view.Quorum.Members.Zip(health, (m, h) => m with { Health = h })] } };
        EtcdTopology topology = view.Quorum.Topology with { ImageTag = desired + "-0" };

        EtcdHostException? refusal =
            RestartRule.Refusal("h", topology.Members[0], EtcdManifest.Write(topology, topology.Members[0]), HealthyHost, view);

        Assert.Equal(reported is null, refusal is null);
        Assert.Contains(reported ?? "", refusal?.RecommendedAction ?? "", StringComparison.Ordinal);

        // A member may always restart with its current image.
        HostEtcd same = HealthyHost with { Manifest = EtcdManifest.Write(topology, topology.Members[0]) };
        Assert.Null(RestartRule.Refusal(
            "h", topology.Members[0], EtcdManifest.Write(topology with { ExtraArgs = [new("snapshot-count", "9")] }, topology.Members[0]),
            same, view));
    }

    [Theory]
    [InlineData("--data-dir=/var/lib/etcd", "--data-dir=/var/lib/other", "data-dir /var/lib/etcd → /var/lib/other")]
    [InlineData("--name=infra0", "--name=web", "name infra0 → web")]
    [InlineData(
        "peer-urls=https://10.0.0.6:2380",
        "peer-urls=https://10.0.0.6:2390",
        "initial-advertise-peer-urls https://10.0.0.6:2380 → https://10.0.0.6:2390")]
    [InlineData("infra1=https://10.0.0.7:2380,", "", "initial-cluster infra0=")]
    public void A_manifest_that_changes_the_identity_of_a_running_member_is_refused(string now, string then, string reported)
    {
        ClusterView view = View("SSS");
        EtcdMember member = view.Quorum.Topology.Members[0];
        string manifest = EtcdManifest.Write(view.Quorum.Topology, member);

        EtcdHostException? refusal = RestartRule.Refusal(
            "h", member, manifest.Replace(now, then, StringComparison.Ordinal), HealthyHost with { Manifest = manifest }, view);

        Assert.Equal("MemberIdentityConflict", refusal?.ErrorId);
        Assert.Contains(reported, refusal!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_running_member_may_be_renamed_unless_another_member_has_the_name()
    {
        ClusterView view = View("SSS");
        EtcdTopology topology = view.Quorum.Topology;
        view = view with
        {
            Quorum =
                view.Quorum with { Members = [.. view.Quorum.Members.Select(m => m with { PeerUrls = [m.Member!.PeerUrl(topology)] })] },
        };
        HostEtcd host = HealthyHost with { Manifest = EtcdManifest.Write(topology, topology.Members[0]) };
        EtcdHostException? Refusal(string name)
            => RestartRule.Refusal("h", topology.Members[0], host.Manifest!.Replace("infra0", name, StringComparison.Ordinal), host, view);

        Assert.Null(Refusal("web"));
        Assert.Contains("name infra0 → infra1", Refusal("infra1")!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_learner_that_follows_the_leader_counts_as_healthy()
    {
        var follows = new EtcdEndpointHealth { Endpoint = "", Healthy = true, HasQuorum = false, Took = default };
        EtcdQuorumMember learner = View("N").Quorum.Members[0] with { IsLearner = true, Health = follows };

        Assert.True(ClusterView.IsHealthy(learner));
        Assert.False(ClusterView.IsHealthy(learner with { Health = follows with { Healthy = false } }));
        Assert.False(ClusterView.IsHealthy(learner with { IsLearner = false }));
    }

    [Theory]
    [InlineData("SSS", true)]
    [InlineData("SSSS", true)]
    [InlineData("SSSSN", true)]
    [InlineData("SS", false)]
    [InlineData("SSSN", false)]
    [InlineData("SSS?", false)]
    [InlineData("NNN", false)]
    public void A_member_is_stopped_before_its_removal_only_if_the_others_are_a_quorum_of_the_old_size(string members, bool expected)
    {
        ClusterView view = On(View(members), HealthyHost with { DataIds = new WalMetadata(0, 1) }) with { StableFor = TimeSpan.Zero };

        Assert.Equal(expected, QuorumRule.CanStopBeforeRemoval(view.Quorum.Topology.Members[0], view));
    }

    [Fact]
    public void A_member_is_not_stopped_before_its_removal_unless_its_own_host_can_stop_it_and_start_it_again()
    {
        ClusterView view = View("SSS");
        HostEtcd own = HealthyHost with { DataIds = new WalMetadata(0, 1) };
        HostEtcd[] others =
        [
            HealthyHost,
            own with { DataIds = new WalMetadata(7, 1) },
            own with { Manifest = null },
            own with { IsKubeletRunning = false },
            own with { MissingMount = new("/var/lib/etcd", "/etc/fstab") },
        ];

        Assert.False(QuorumRule.CanStopBeforeRemoval(view.Quorum.Topology.Members[0], view));
        Assert.All(others, host => Assert.False(QuorumRule.CanStopBeforeRemoval(view.Quorum.Topology.Members[0], On(view, host))));
    }

    private static ClusterView On(ClusterView view, HostEtcd host)
        => view with { Hosts = new Dictionary<string, HostEtcd> { ["infra0"] = host } };

    private static (EtcdQuorumVerdict, EtcdQuorumReason) Verdict(ClusterView view)
        => (Decide(view, Restart).Verdict, Decide(view, Restart).Reason);

    private static EtcdQuorumDecision Decide(ClusterView view, EtcdQuorumAction step)
        => QuorumRule.Decide(new Disruption(step, view.Quorum.Topology.Members[0]), view);

    private static ClusterView View(string members, int? inTopology = null)
    {
        var topology = new EtcdTopology
        {
            KubernetesVersion = "v1.36.3",
            Members = [.. Enumerable.Range(0, inTopology ?? members.Length).Select(i => new EtcdMember($"infra{i}", $"10.0.0.{6 + i}"))],
        };
        EtcdQuorumMember[] all =
        [
            .. members.Select((c, i) => new EtcdQuorumMember
            {
                Name = $"infra{i}",
                Id = $"{i}",
                Member = i < topology.Members.Count ? topology.Members[i] : null,
                ServingState = c switch { 'S' => Serving, 'N' => NotServing, _ => Unknown },
                Reason = c == 'S' ? "" : "down",
            }),
        ];
        return new ClusterView
        {
            Quorum = new EtcdQuorum { Topology = topology, Members = all, IsMemberListKnown = members.Contains('S') },
            Hosts = new Dictionary<string, HostEtcd>(),
            Leader = ("0", 5),
            StableFor = TimeSpan.FromMinutes(1),
            LostFor = TimeSpan.FromMinutes(1),
        };
    }
}
