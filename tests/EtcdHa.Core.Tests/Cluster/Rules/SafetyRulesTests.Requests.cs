using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Tests.Cluster.Rules;

// Each request's own preconditions. SafetyRulesTests.States.cs explains the states. A list of members is their indexes, such as "02".
public sealed partial class SafetyRulesTests
{
    // The request is not refused, but the advice must not recommend it.
    private const string NotReady = "NotReady";

    private const string AtRisk = "QuorumAtRisk";
    private const string BreaksQuorum = "RemovalBreaksQuorum";
    private const string ListMismatch = "MemberListMismatch";
    private const string NoList = "MemberListUnavailable";
    private const string NoClient = "ClientCertificateMissing";
    private const string Forced = "ForceNewClusterSet";
    private const string KubeletOfNode = "KubeletBelongsToCluster";
    private const string Inconsistent = "DataInconsistent";
    private const string AlreadyHealthy = "MemberAlreadyHealthy";

    [Theory]
    [InlineData("SSS", "012", "")]
    [InlineData("SSS no-leader", "012", "")]
    [InlineData("SSS hosts-skipped", "012", "")]
    [InlineData("SS", "01", "ConfigureKubelet")]
    [InlineData("SSS alarm:1", "012", "RotateCa Upgrade")]
    [InlineData("SSS no-ca", "012", "Install")]
    [InlineData("SSS no-kubelet:0", "012", "")]
    [InlineData("SSS+S", "012", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("SSL", "2", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("SSN", "2", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("SSN", "012", "ConfigureKubelet ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("SSN uninstalled:2", "2", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("SSN wiped:2", "12", "Install ConfigureKubelet ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("SSN wiped:2 never-joined:2", "2", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("SSS unreachable:2", "0", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("SSS unreachable:1 unreachable:2", "0", "Install ConfigureKubelet ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("NNN", "012", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("NNN expired:0 expired:1", "012", "ScheduleBackups Operate Upgrade")]
    [InlineData("NNN expired:0", "012", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("NNN half-expired:0 half-expired:1", "012", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("NNN foreign:2 expired:1 expired:2", "01", "ScheduleBackups Operate RotateCa Upgrade")]
    [InlineData("NNN first-build no-ca wiped:0 wiped:1 wiped:2", "012", "ScheduleBackups Operate RotateCa Upgrade")]
    public void An_operation_is_ready_only_if_it_waits_for_no_member_and_misses_no_host(string state, string targets, string notReady)
    {
        ClusterFacts facts = State(state);

        Assert.Equal(
            notReady,
            string.Join(' ', AllBut().Where(operation => new ChangeRequest(operation, At(facts, targets)).WhyNotReady(facts) is not null)));
    }

    [Theory]
    [InlineData("SSS unreachable:2")]
    [InlineData("SSN foreign:2")]
    public void No_operation_is_ready_if_the_host_of_a_target_cannot_be_changed(string state)
    {
        ClusterFacts facts = State(state);

        // The API servers are updated without the members' hosts.
        Assert.All(AllBut(ConfigureClients), operation => Assert.NotNull(new ChangeRequest(operation, Three.Members).WhyNotReady(facts)));
    }

    [Theory]
    [InlineData("SNNSS", null)]
    [InlineData("NNNNN", null)]
    [InlineData("SNNSS forced:0", null)]
    [InlineData("SNNSS forced:2", NotReady)]
    [InlineData("SNNSS unmounted:2", NotReady)]
    [InlineData("SNNSS unreachable:2", NotReady)]
    [InlineData("SNNSS unreachable:0 unreachable:3", null)]
    [InlineData("SNNSS unreachable:0 unreachable:3 unreachable:4", NotReady)]
    public void A_start_is_never_refused_and_is_ready_if_every_target_can_start(string state, string? expected)
        => AssertOutcome(expected, state, facts => new StartRequest(At(facts, "12")));

    [Theory]
    [InlineData("SSS", "012", null)]
    [InlineData("SSS no-leader", "012", null)]
    [InlineData("SSN", "2", null)]
    [InlineData("SSN", "02", NotReady)]
    [InlineData("SSS no-kubelet:0", "0", NotReady)]
    [InlineData("SSS forced:0", "0", NotReady)]
    [InlineData("S", "0", AtRisk)]
    [InlineData("SS", "0", AtRisk)]
    [InlineData("SS no-kubelet:0", "0", AtRisk)]
    [InlineData("SSN corrupt", "2", null)]
    [InlineData("SSN corrupt", "20", AtRisk)]
    [InlineData("SSS no-client", "0", NoClient)]
    public void A_restart_must_keep_the_quorum_for_one_member_at_a_time(string state, string targets, string? expected)
        => AssertOutcome(expected, state, facts => new RestartRequest(At(facts, targets)));

    [Theory]
    [InlineData("SSS", "2", null)]
    [InlineData("SSSSS", "12", null)]
    [InlineData("SSS", "12", AtRisk)]
    [InlineData("SSS no-client", "2", NoClient)]
    [InlineData("SSN", "0", NotReady)]
    [InlineData("SSSSS unreachable:1", "12", NotReady)]
    [InlineData("SSS unreachable:0 unreachable:1", "2", NotReady)]
    public void A_stop_must_keep_the_quorum_without_all_of_its_targets(string state, string targets, string? expected)
        => AssertOutcome(expected, state, facts => new StopRequest(At(facts, targets)));

    [Theory]
    [InlineData("SSS", "2", null)]
    [InlineData("SSN", "2", null)]
    [InlineData("WNN", "0", null)]
    [InlineData("SSS", "12", BreaksQuorum)]
    [InlineData("SSN", "0", BreaksQuorum)]
    [InlineData("SS?", "0", BreaksQuorum)]
    [InlineData("SSS no-client", "2", NoClient)]
    [InlineData("SSN no-client", "2", null)]
    [InlineData("SSS node:1", "12", NotReady)] // infra1 keeps running.
    [InlineData("SSS unreachable:1", "12", NotReady)]
    [InlineData("SSS unreachable:0 unreachable:1", "2", NotReady)]
    public void Uninstalling_members_must_keep_the_quorum(string state, string targets, string? expected)
        => AssertOutcome(expected, state, facts => new UninstallRequest(At(facts, targets), EndsCluster: false));

    [Theory]
    [InlineData("SSS", null)]
    [InlineData("SSS+S", BreaksQuorum)]
    [InlineData("S+SS", null)]
    public void Uninstalling_a_cluster_must_keep_the_quorum_of_members_that_the_topology_does_not_list(string state, string? expected)
        => AssertOutcome(expected, state, facts => new UninstallRequest(facts.Topology.Members, EndsCluster: true));

    [Theory]
    [InlineData("SSS")]
    [InlineData("SSN")]
    [InlineData("WNN")]
    public void An_uninstallation_describes_its_effect_on_the_quorum(string state)
        => Wording.Approve(UninstallRequest.Describe(State(state).Decide(new(EtcdQuorumAction.Stop, Three.Members[0]))));

    [Theory]
    [InlineData("S")]
    [InlineData("S no-client")]
    public void AllowQuorumLoss_lets_the_only_member_stop(string state)
    {
        ClusterFacts facts = State(state);
        EtcdMember[] only = At(facts, "0");
        ChangeRequest[] requests = [new RestartRequest(only), new StopRequest(only), new UninstallRequest(only, EndsCluster: false)];

        Assert.All(requests, request => Assert.NotNull(request.OwnRefusal(facts)));
        Assert.All(requests, request => Assert.Null((request with { MayLoseQuorum = true }).OwnRefusal(facts)));
    }

    [Theory]
    [InlineData("SSN", null)]
    [InlineData("SSN no-client", NoClient)]
    [InlineData("NNN", NoList)]
    [InlineData("SSN other-cluster", NoList)]
    [InlineData("SSN no-ca", "CaNotFound")]
    [InlineData("SLN", ListMismatch)]
    [InlineData("S-N", ListMismatch)]
    [InlineData("SSN moved:1", ListMismatch)]
    [InlineData("SSN+-S", ListMismatch)]
    public void A_membership_change_needs_the_CA_and_a_member_list_in_which_the_other_members_match(string state, string? expected)
    {
        ClusterFacts facts = State(state);
        EtcdMember member = Three.Members[2];
        ChangeRequest[] requests =
        [
            new AddMemberRequest(Three.Members, Fourth), new RemoveMemberRequest(member), new RepairMemberRequest(member, member),
            new ChangeMemberRequest(member, member with { Name = "renamed" }),
        ];

        Assert.All(requests, request => Assert.Equal(expected, request.OwnRefusal(facts)?.ErrorId));
    }

    [Theory]
    [InlineData("SSS", null)]
    [InlineData("SLS", "infra1 (https://10.0.0.7:2380) is a learner")]
    [InlineData("SSS+S", "infra3 (https://10.0.0.9:2380) is not in the topology")]
    [InlineData("S-S", "infra1 is not a member at https://10.0.0.7:2380")]
    public void Each_difference_of_another_member_is_described_once(string state, string? expected)
        => Assert.Equal(expected, MemberListRule.Differences(State(state).Quorum, Three.Members[2], Three.Members[2]).SingleOrDefault());

    [Fact]
    public void A_membership_change_takes_one_member()
    {
        Assert.Same(Three.Members[1], MembershipRequest.OneOf([Three.Members[1]]));
        Assert.Equal("SingleMemberRequired", Assert.Throws<EtcdTopologyException>(() => MembershipRequest.OneOf(Three.Members)).ErrorId);
    }

    [Theory]
    [InlineData("SSS", null)]
    [InlineData("S", null)]
    [InlineData("SSSS", "MemberAlreadyExists")]
    [InlineData("SSS etcd-3.3:1", "LearnersUnsupported")]
    [InlineData("SSS etcd-3.4:1", null)]
    [InlineData("SSS forced:1", Forced)]
    [InlineData("SSS corrupt", AtRisk)]
    [InlineData("SSS corrupt forced:1 differs:1", AtRisk)]
    [InlineData("SSS forced:1 differs:1", Forced)]
    [InlineData("SSS differs:1", Inconsistent)]
    [InlineData("SSS no-majority", Inconsistent)]
    [InlineData("SSN", NotReady)]
    [InlineData("SSS unreachable:0 unreachable:1", NotReady)]
    public void A_member_is_added_to_a_healthy_cluster_with_consistent_data(string state, string? expected)
        => AssertOutcome(expected, state, facts => new AddMemberRequest(facts.Topology.Members, Fourth));

    [Theory]
    [InlineData("SSS+l", null)]
    [InlineData("SSS+L", null)]
    [InlineData("SSSL", null)]
    [InlineData("SSS+S", null)] // Promoted, but not yet in the topology.
    [InlineData("SSS+L corrupt", null)]
    [InlineData("SSS+L forced:1", Forced)]
    [InlineData("SSN+L", null)]
    [InlineData("SSN+l", null)] // etcd has already added the learner.
    public void An_interrupted_addition_is_resumed(string state, string? expected)
        => AssertOutcome(expected, state, facts => new AddMemberRequest(facts.Topology.Members, Fourth));

    // The target is the last member.
    [Theory]
    [InlineData("SSS", null)]
    [InlineData("SS", null)]
    [InlineData("S", "LastMemberNotRemovable")]
    [InlineData("SSS ca-key:2", "CaKeyOnlyOnMember")]
    [InlineData("SSS ca-key:2 staged-key", null)]
    [InlineData("SSS ca-key:0", null)]
    [InlineData("SSS node:2", KubeletOfNode)]
    [InlineData("SSS node:2 corrupt", KubeletOfNode)]
    [InlineData("SSS node:0", null)]
    [InlineData("SSS elsewhere:2", "DataDirectoryMismatch")]
    [InlineData("SSN unmounted:2", null)]
    [InlineData("SSN unreachable:2", null)]
    [InlineData("SSN foreign:2 node:2", null)]
    [InlineData("SSS corrupt differs:1", AtRisk)]
    [InlineData("SSS corrupt differs:2", null)]
    [InlineData("SSN corrupt", null)]
    [InlineData("SNS", NotReady)]
    [InlineData("SSS unreachable:0 unreachable:1", NotReady)]
    [InlineData("SS- corrupt", null)] // Only the host and the topology are left to change.
    [InlineData("SN-", null)]
    public void A_member_is_removed_only_if_the_quorum_and_the_CA_key_remain(string state, string? expected)
        => AssertOutcome(expected, state, facts => new RemoveMemberRequest(facts.Topology.Members[^1]));

    // A member's ID is its index plus one.
    [Theory]
    [InlineData("SSS+S", "4", null)]
    [InlineData("SSS+N no-ca", "4", null)]
    [InlineData("SSS+S no-client", "4", NoClient)]
    [InlineData("NNN", "4", NoList)]
    [InlineData("NNN no-client", "4", NoClient)]
    [InlineData("SSS", "4", "MemberIdNotFound")]
    [InlineData("SSS", "3", "MemberIdInTopology")]
    [InlineData("SSN", "3", "MemberIdInTopology")]
    [InlineData("SSS moved:2", "3", "MemberIdInTopology")]
    [InlineData("SSS+S twin:3", "4", null)]
    [InlineData("SSS+S twin:3 corrupt", "4", AtRisk)]
    [InlineData("SN+S", "3", NotReady)]
    [InlineData("SSS+S unreachable:0 unreachable:1", "4", NotReady)]
    public void Only_a_member_that_is_not_in_the_topology_is_removed_by_its_ID(string state, string id, string? expected)
        => AssertOutcome(expected, state, facts => new RemoveUnknownMemberRequest(facts.Topology.Members, id));

    [Theory]
    [InlineData("SSN", null)]
    [InlineData("SSN wiped:2", null)]
    [InlineData("SSl", null)]
    [InlineData("SS-", null)]
    [InlineData("SSS", AlreadyHealthy)]
    [InlineData("SSS differs:1", AlreadyHealthy)]
    [InlineData("SSS differs:2", null)]
    [InlineData("SSS deleted:2", null)]
    [InlineData("SSS deleted:2 forced:0", Forced)]
    [InlineData("SSS repairing:2 forced:0", null)] // The new member runs already.
    [InlineData("SSL forced:0", null)]
    [InlineData("SSN forced:0", Forced)]
    [InlineData("SSN forced:2", Forced)]
    [InlineData("SSN forced:0 unmounted:2", Forced)]
    [InlineData("SS- node:2", KubeletOfNode)]
    [InlineData("SSN unmounted:2", NotMounted)]
    [InlineData("SSN unmounted:2 other-ca:2", NotMounted)]
    [InlineData("SSN other-ca:2", "HostCaMismatch")]
    [InlineData("SSN other-ca:2 no-majority", "HostCaMismatch")]
    [InlineData("SSN other-ca:2 rotating", null)]
    [InlineData("SSN no-majority", Inconsistent)]
    [InlineData("SSN differs:1", null)]
    [InlineData("SSS deleted:2 corrupt", AtRisk)]
    [InlineData("SSS differs:2 corrupt", null)]
    [InlineData("SSN foreign:2", NotReady)]
    [InlineData("SSN unreachable:2", NotReady)]
    [InlineData("SSN unreachable:0 unreachable:1", NotReady)]
    [InlineData("SSNSN", NotReady)]
    [InlineData("SSLSN", null)]
    public void A_member_is_repaired_on_its_host_only_if_it_is_down_or_its_data_is_faulty(string state, string? expected)
        => AssertOutcome(expected, state, _ => new RepairMemberRequest(Three.Members[2], Three.Members[2]));

    [Theory]
    [InlineData("SSN", null)]
    [InlineData("SSN unreachable:2", null)]
    [InlineData("SSN foreign:2", null)]
    [InlineData("SSN forced:2 unmounted:2 other-ca:2", null)]
    [InlineData("SSN forced:0", Forced)]
    [InlineData("SSN node:2", KubeletOfNode)] // The old host is uninstalled.
    [InlineData("SS- node:2", null)]
    [InlineData("SSS", AlreadyHealthy)]
    [InlineData("SSS repairing:2", AlreadyHealthy)]
    [InlineData("SSN+S", ListMismatch)]
    [InlineData("SSN+l unstarted:3", ListMismatch)]
    [InlineData("SS-+S", ListMismatch)]
    [InlineData("SS-+l unstarted:3", null)]
    [InlineData("SSL moved:2", null)]
    [InlineData("SSS moved:2", null)]
    public void A_member_is_repaired_on_a_new_host_unless_another_member_has_that_address(string state, string? expected)
        => AssertOutcome(expected, state, _ => new RepairMemberRequest(Three.Members[2], AtFourthAddress(Three.Members[2])));

    [Fact]
    public void The_record_of_a_repair_has_an_address_only_for_a_new_host()
    {
        EtcdMember member = Three.Members[2];

        Assert.Equal(new MemberChangeRecord(MemberAction.Repair, "infra2"), new RepairMemberRequest(member, member).Record);
        Assert.Equal(Fourth.Address, new RepairMemberRequest(member, AtFourthAddress(member)).Record.Address);
    }

    // The target is the last member.
    [Theory]
    [InlineData("SSS", null)]
    [InlineData("SSS no-kubelet:2", null)]
    [InlineData("SSL", ListMismatch)]
    [InlineData("SS-", ListMismatch)]
    [InlineData("SS", AtRisk)]
    [InlineData("SS no-kubelet:1", AtRisk)]
    [InlineData("SNS", NotReady)]
    [InlineData("SSS unreachable:2", NotReady)]
    [InlineData("SSS unreachable:0 unreachable:1", NotReady)]
    public void Only_a_voter_that_can_restart_gets_a_new_name_or_address(string state, string? expected)
    {
        EtcdMember last = State(state).Topology.Members[^1];

        AssertOutcome(expected, state, _ => new ChangeMemberRequest(last, last with { Name = "renamed" }));
        AssertOutcome(expected, state, _ => new ChangeMemberRequest(last, AtFourthAddress(last)));
    }

    [Fact]
    public void A_member_that_is_down_can_get_a_new_name_but_not_a_new_address()
    {
        EtcdMember last = State("SSN").Topology.Members[^1];

        AssertOutcome(null, "SSN", _ => new ChangeMemberRequest(last, last with { Name = "renamed" }));
        AssertOutcome("MemberAddressUnreachable", "SSN", _ => new ChangeMemberRequest(last, AtFourthAddress(last)));
    }

    [Theory]
    [InlineData("SS", false, AtRisk)]
    [InlineData("SS moved:1", false, null)]
    [InlineData("SS", true, null)]
    public void A_new_address_may_cost_the_quorum_on_request_or_if_it_is_announced_already(string state, bool isAllowed, string? expected)
    {
        ChangeMemberRequest request = new(Three.Members[1], AtFourthAddress(Three.Members[1])) { MayLoseQuorum = isAllowed };

        Assert.Equal(expected, request.OwnRefusal(State(state))?.ErrorId);
    }

    [Theory]
    [InlineData("NNN wiped:1 wiped:2", false, null, null)]
    [InlineData("NNN damaged:1 damaged:2", false, null, null)]
    [InlineData("NNN damage-noted:1 damage-noted:2 uninstalled:1 uninstalled:2", false, null, null)]
    [InlineData("NNN damage-noted:1 damage-noted:2", false, null, NotReady)]
    [InlineData("NNN foreign:1 foreign:2", false, "infra0", null)]
    [InlineData("NNN damaged:2", false, null, NotReady)]
    [InlineData("SSS damaged:1 damaged:2", false, null, NotReady)]
    [InlineData("SSS", true, null, null)]
    [InlineData("SSS no-ca", true, null, NotReady)]
    [InlineData("SSS node:1", true, null, KubeletOfNode)]
    [InlineData("NNN wiped:1 wiped:2 unmounted:2", false, null, NotMounted)]
    [InlineData("NNN wiped:1 wiped:2 unmounted:2", false, "infra0", null)]
    [InlineData("NNN wiped:1 wiped:2 node:0", false, "infra0", KubeletOfNode)]
    [InlineData("NNN unreachable:1 unreachable:2", false, null, NotReady)]
    [InlineData("NNN unreachable:1 unreachable:2", false, "infra0", null)]
    [InlineData("NNN unreachable:1 unreachable:2", false, "infra1", NotReady)]
    public void A_restore_needs_its_hosts_and_a_quorum_that_cannot_return(string state, bool rollsBack, string? only, string? expected)
        => AssertOutcome(
            expected, state,
            facts => new RestoreRequest([.. Three.Members.Where(facts.CanChange)]) { RollsBack = rollsBack, OnlyMember = only });

    [Theory]
    [InlineData("SSS lost", null)]
    [InlineData("SSS", "DataLossNotFound")]
    [InlineData("SSN lost", "DataLossMemberDown")]
    [InlineData("SSN lost wiped:2", null)]
    [InlineData("SSN lost unreachable:2", NotReady)]
    [InlineData("NNN lost", NoList)]
    [InlineData("SSS lost other-cluster", NoList)]
    [InlineData("NNN lost no-client", NoClient)]
    public void A_data_loss_is_accepted_only_if_no_member_that_is_down_has_data(string state, string? expected)
        => AssertOutcome(expected, state, _ => new KeepDataRequest(Three.Members, [], []));

    [Theory]
    [InlineData(OwnUid, null)]
    [InlineData(OtherUid, "DataLossNotFound")]
    public void A_backup_of_the_cluster_can_be_the_only_evidence_of_a_data_loss(string uid, string? expected)
    {
        EtcdBackup newer = BackupOf(SnapshotOf(token: null) with { Revision = 90, ClusterUid = uid }, uid);

        AssertOutcome(expected, "SSS", _ => new KeepDataRequest(Three.Members, [newer], []));
    }

    [Theory]
    [InlineData("SSS", "2", null)]
    [InlineData("SSS", "12", AtRisk)]
    [InlineData("SSN foreign:2", "2", "HostBelongsToOtherCluster")]
    [InlineData("SSN foreign:2 no-client", "2", "HostBelongsToOtherCluster")]
    public void The_shared_rules_are_applied_before_those_of_the_request(string state, string targets, string? expected)
    {
        ClusterFacts facts = State(state);

        Assert.Equal(expected, new StopRequest(At(facts, targets)).Refusal(facts)?.ErrorId);
    }

    [Fact]
    public void Each_request_has_its_operation_and_needs_the_facts_that_its_preconditions_read()
    {
        const FactParts WithData = FactParts.Quorum | FactParts.Comparison;
        IReadOnlyList<EtcdMember> all = Three.Members;
        (ChangeRequest Request, ClusterOperation Operation, FactParts Needs)[] table =
        [
            (new ChangeRequest(Install, all), Install, FactParts.None),
            (new StartRequest(all), Operate, FactParts.None),
            (new RestartRequest(all), Operate, FactParts.Quorum),
            (new StopRequest(all), Stop, FactParts.Quorum),
            (new UninstallRequest(all, EndsCluster: false), Stop, WithData | FactParts.UidKeys | FactParts.Faults),
            (new UninstallRequest(all, EndsCluster: true), UninstallCluster, FactParts.Quorum),
            (new AddMemberRequest(all, Fourth), AddMember, WithData),
            (new RemoveUnknownMemberRequest(all, "4"), RemoveMember, FactParts.Quorum),
            (new RemoveMemberRequest(all[0]), RemoveMember, WithData | FactParts.UidKeys | FactParts.Faults),
            (new RepairMemberRequest(all[0], all[0]), RepairMember, WithData | FactParts.UidKeys | FactParts.Faults),
            (new ChangeMemberRequest(all[0], Fourth), ChangeMember, FactParts.Quorum),
            (new RestoreRequest(all), Restore, FactParts.None),
            (new KeepDataRequest(all, [], []), Operate, WithData | FactParts.UidKeys | FactParts.Kubernetes),
        ];

        Assert.All(table, row => Assert.Equal((row.Operation, row.Needs), (row.Request.Operation, row.Request.Needs)));
    }

    [Fact]
    public void Only_some_operations_give_the_cluster_a_new_host_or_a_new_ID() => Assert.Equal(
        [Install, AddMember, RepairMember, Restore, Migrate],
        AllBut().Where(operation => new ChangeRequest(operation, []).InstallsMembers));

    [Fact]
    public void Only_scheduling_backups_applies_the_edit_to_the_schedule_of_the_topology()
    {
        ClusterOperation[] writing = [Install, Upgrade, AddMember, RemoveMember, RepairMember, ChangeMember, Restore];
        static EtcdBackupScheduleSettings? Written(ClusterOperation operation)
            => new ChangeRequest(operation, []) { ScheduleEdit = new() { KeepLast = 3 } }
                .ScheduleFor(Three with { BackupSchedule = Encrypted });

        Assert.Equal(Encrypted with { KeepLast = 3 }, Written(ScheduleBackups));
        Assert.All(writing, operation => Assert.Equal(Encrypted, Written(operation)));
        Assert.All(AllBut([ScheduleBackups, .. writing]), operation => Assert.Null(Written(operation)));
    }

    [Theory]
    [InlineData("SSS", "c", false, true)]
    [InlineData("NNN", null, false, false)]
    [InlineData("SSS other-cluster", "b", true, false)]
    [InlineData("SSS first-build wiped:0 wiped:1 wiped:2 warning:0", "c", false, true)]
    [InlineData("SSS first-build wiped:0 wiped:1 wiped:2 warning:0 warning:1 warning:2", "c", true, false)]
    [InlineData("NNN first-build wiped:0 wiped:1 wiped:2", null, false, false)]
    public void The_answers_of_another_cluster_count_as_no_answer(string state, string? responding, bool isOther, bool hasQuorum)
    {
        ClusterFacts facts = State(state);

        Assert.Equal((responding, isOther, hasQuorum), (facts.RespondingClusterId, facts.IsOtherCluster, facts.HasQuorum));
        Assert.Equal(hasQuorum, facts.MemberList is not null);
    }

    [Theory]
    [InlineData("SSS", "c")]
    [InlineData("SSS other-cluster foreign:0", "b")]
    [InlineData("SSN other-cluster foreign:0 foreign:1", null)]
    public void A_quorum_on_foreign_hosts_is_not_the_running_cluster(string state, string? expected)
        => Assert.Equal(expected, State(state).RunningClusterId);

    [Theory]
    [InlineData("NNN first-build wiped:0 wiped:1 wiped:2", true)]
    [InlineData("SSN first-build wiped:0 wiped:1 wiped:2", false)]
    [InlineData("NNN", false)]
    [InlineData("SSN", false)]
    [InlineData("SSN never-joined:2", true)]
    [InlineData("SSN never-joined:2 unstarted:2", false)] // Added later.
    public void Only_one_of_the_first_members_awaits_the_bootstrap(string state, bool expected)
        => Assert.Equal(expected, State(state).AwaitsBootstrap(Three.Members[2]));

    [Theory]
    [InlineData("NNN", false)]
    [InlineData("NNN unreachable:2", false)]
    [InlineData("NNN damaged:2", true)]
    [InlineData("NNN damage-noted:2", false)]
    [InlineData("NNN damage-noted:2 uninstalled:2", true)]
    [InlineData("NNN damage-noted:2 uninstalled:2 restored:2", false)]
    public void Data_is_damaged_if_the_log_shows_it_or_a_restore_has_noted_it_and_not_yet_replaced_it(string state, bool expected)
        => Assert.Equal(expected, new StatusFacts(State(state)).IsDamaged(Three.Members[2]));

    private static void AssertOutcome(string? expected, string state, Func<ClusterFacts, ChangeRequest> create)
    {
        ClusterFacts facts = State(state);
        ChangeRequest request = create(facts);

        Assert.Equal(expected, request.OwnRefusal(facts)?.ErrorId ?? (request.WhyNotReady(facts) is null ? null : NotReady));
    }

    private static EtcdMember[] At(ClusterFacts facts, string indexes) => [.. indexes.Select(index => facts.Topology.Members[index - '0'])];

    private static EtcdMember AtFourthAddress(EtcdMember member) => member with { Address = Fourth.Address };
}
