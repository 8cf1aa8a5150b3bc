using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Tests.Documents.Pki;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Tests.Cluster.Rules;

// For each rule and each state of the cluster, the exact set of operations that the rule refuses.
public sealed partial class SafetyRulesTests
{
    private const string Stale = "LocalStateStale";
    private const string Unfinished = "OperationUnfinished";
    private const string BootstrapRefused = "BootstrapRefused";
    private const string NotMounted = "DataDirectoryNotMounted";

    private delegate EtcdHaException? Rule(ClusterFacts facts, ChangeRequest request);

    [Fact]
    public void An_unknown_operation_on_one_host_stops_every_change_but_a_backup_a_start_and_a_restore()
    {
        ClusterFacts facts = With(Healthy(), Host(Three, 2) with { Operations = [new UnknownRecord("Future")] });

        AssertRefuses(UnfinishedRule.CheckUnknown, facts, "OperationUnknown", AllBut(Auxiliary, Restore));
        Assert.Equal("OperationUnknown", SafetyRules.Refusal(facts, new RestartRequest(Three.Members))?.ErrorId);
        Assert.Null(SafetyRules.Refusal(facts, new StartRequest(Three.Members)));
        Assert.Null(SafetyRules.Refusal(facts, new RestoreObjectsRequest()));
    }

    [Fact]
    public void A_quorum_of_members_without_data_is_not_started()
    {
        ClusterOperation[] harmless = [Auxiliary, ConfigureClients, ScheduleBackups, UninstallCluster, Restore, Migrate];
        ClusterOperation[] withoutManifest = [CopyFiles, ReplaceFiles, ConfigureKubelet, RenewCertificates];
        ClusterFacts wiped = Facts(Three, Host(Three, 0), Host(Three, 1, clusterId: null), Host(Three, 2, clusterId: null));
        ClusterFacts blank = Facts(Three, Host(Three, 0), Empty(Three, 1), Empty(Three, 2));

        AssertRefuses(BootstrapRule.QuorumRefusal, wiped, BootstrapRefused, AllBut(harmless));
        AssertRefuses(BootstrapRule.QuorumRefusal, blank, BootstrapRefused, AllBut([.. harmless, .. withoutManifest]));
        AssertRefuses(
            BootstrapRule.QuorumRefusal, WithQuorum(wiped), BootstrapRefused, AllBut([.. harmless, AddMember, RemoveMember, RepairMember]));
        AssertAllows(BootstrapRule.QuorumRefusal, With(wiped, Host(Three, 1)));
        Assert.Equal(NotMounted, Refusal(With(blank, Unmounted(Empty(Three, 2))), Operate));
        Assert.Equal(NotMounted, Id(BootstrapRule.MemberRefusal, With(Healthy(), Unmounted(Empty(Three, 2))), Install));
        Assert.Equal("DataDirectoryUnreadable", Refusal(With(blank, Unreadable(Empty(Three, 2))), Operate));
        AssertRefuses(BootstrapRule.MemberRefusal, With(Healthy(), Empty(Three, 2)), "MemberDataMissing", [Install]);
    }

    [Theory]
    [InlineData(1, new[] { 0 }, BootstrapRefused)]
    [InlineData(2, new[] { 0 }, null)]
    [InlineData(3, new[] { 0 }, null)]
    [InlineData(3, new[] { 0, 4 }, null)]
    [InlineData(3, new[] { 0, 1 }, BootstrapRefused)]
    public void Wiped_members_need_a_majority_of_the_first_build_to_bootstrap(int firstSize, int[] wiped, string? expected)
    {
        EtcdTopology five = Cluster(5), first = Cluster(firstSize) with { ClusterId = null };
        ClusterFacts facts = With(Facts(five), [.. wiped.Select(i => Host(i < firstSize ? first : five, i, clusterId: null))]);

        Assert.Equal(expected, Id(BootstrapRule.QuorumRefusal, facts, Operate));
    }

    [Fact]
    public void One_manifest_of_the_first_build_is_enough_to_bootstrap()
    {
        EtcdTopology five = Cluster(5);
        ClusterFacts facts = With(Facts(five), Host(Three with { ClusterId = null }, 0, clusterId: null), Empty(five, 1));

        Assert.Equal(BootstrapRefused, Id(BootstrapRule.QuorumRefusal, facts, Operate));
    }

    [Fact]
    public void A_host_with_other_data_than_its_member_is_not_changed()
    {
        const string Mismatch = "HostIdentityMismatch";
        HostFacts leftover = Host(Three, 2, clusterId: 0xB);
        HostFacts swapped = Host(Three, 2) with { Etcd = Host(Three, 1).Etcd };
        HostFacts replaced = Edit(Host(Three, 2), e => e with { DataIds = new WalMetadata(9, ClusterId) });

        AssertRefuses(
            HostIdentityRule.Refusal, With(Healthy(), Foreign(2)), "HostBelongsToOtherCluster", AllBut(RemoveMember, RepairMember));
        AssertRefuses(
            HostIdentityRule.Refusal,
            With(Healthy(), leftover),
            Mismatch,
            AllBut(Auxiliary, Stop, UninstallCluster, RemoveMember, RepairMember, Restore));
        AssertRefuses(HostIdentityRule.Refusal, With(Healthy(), swapped), Mismatch, AllBut());
        AssertRefuses(HostIdentityRule.Refusal, With(Facts(Three), swapped), Mismatch, AllBut());
        AssertAllows(HostIdentityRule.Refusal, With(Healthy(), Uninstalled(leftover)));
        AssertAllows(HostIdentityRule.Refusal, With(Healthy(), replaced));
        Assert.Equal([replaced], With(Healthy(), replaced).Roles.WithoutData);
        Assert.Null(HostIdentityRule.ForeignHostRefusal(Healthy(), leftover));
    }

    [Fact]
    public void A_refused_host_is_described_by_what_is_known_about_it()
    {
        HostFacts noData = Edit(Foreign(2), e => e with { DataIds = null });

        Assert.Contains("member infra2 (member ID 3, cluster ID b).", Text(HostIdentityRule.ForeignHostRefusal(Healthy(), Foreign(2))));
        Assert.Contains("member 3 (member ID 3,", Text(HostIdentityRule.ForeignHostRefusal(Healthy(), Uninstalled(Foreign(2)))));
        Assert.Contains("member infra2.", Text(HostIdentityRule.ForeignHostRefusal(Healthy(), noData)));
    }

    [Fact]
    public void The_role_of_a_host_with_the_data_of_another_cluster_depends_on_who_uses_it()
    {
        HostFacts renewed = WithLeaf(Host(Three, 2, clusterId: 0xB), Make.Now.AddHours(1));
        ClusterFacts facts = Healthy();
        EtcdTopology first = Three with { ClusterId = null };
        ClusterFacts unbuilt = Facts(first, Empty(first, 0));

        Assert.Equal(HostRole.Leftover, facts.Roles.Of(Host(Three, 2, clusterId: 0xB)));
        Assert.Equal(HostRole.Leftover, facts.Roles.Of(renewed with { Records = [new(new("c"), OwnUid, 1)] }));
        Assert.Equal(HostRole.Foreign, facts.Roles.Of(renewed));
        Assert.Equal(HostRole.Foreign, facts.Roles.Of(WithCa(renewed with { Records = [new(new("c"), OwnUid, 1)] }, OtherCa())));
        Assert.Equal(HostRole.Foreign, facts.Roles.Of(Uninstalled(renewed)));
        Assert.Equal(HostRole.Foreign, facts.Roles.Of(WithoutCertificates(renewed)));
        Assert.Equal(HostRole.Foreign, facts.Roles.Of(Stopped(WithoutCertificates(renewed))));
        Assert.Equal(HostRole.Leftover, facts.Roles.Of(Uninstalled(WithoutCertificates(renewed))));
        Assert.Equal(HostRole.Leftover, unbuilt.Roles.Of(Uninstalled(renewed)));
        Assert.Equal(HostRole.Foreign, unbuilt.Roles.Of(renewed));
    }

    [Fact]
    public void The_role_of_a_host_without_data_depends_on_its_manifest_and_certificates()
    {
        HostFacts other = Host(Three with { InitialClusterToken = "other" }, 2, clusterId: null);
        ClusterFacts facts = Healthy();
        ClusterFacts withoutToken = facts with { Topology = Three with { InitialClusterTokenGenerated = true }, Staged = new("/staging") };

        Assert.Equal(HostRole.Foreign, facts.Roles.Of(WithoutCertificates(other)));
        Assert.Equal(HostRole.Empty, withoutToken.Roles.Of(WithoutCertificates(other)));
        Assert.Equal(HostRole.Empty, facts.Roles.Of(WithCa(other, OtherCa())));
        Assert.Equal(HostRole.Empty, facts.Roles.Of(WithLeaf(other, Make.Now.AddHours(1))));
        Assert.Equal(HostRole.Empty, facts.Roles.Of(WithoutCertificates(Host(Three, 2, clusterId: null))));
        Assert.Equal(HostRole.Unknown, facts.Roles.Of(Host(Three with { DataDir = "/data" }, 2, clusterId: null)));
        Assert.Equal(HostRole.Unknown, facts.Roles.Of(Host(Three with { ExtraArgs = [new("wal-dir", "/wal")] }, 2, clusterId: null)));
    }

    [Theory]
    [InlineData("first-build", false, false, true)]
    [InlineData("first-build", true, true, true)]
    [InlineData("first-build", true, false, false)]
    [InlineData(null, true, true, false)]
    public void A_generated_token_is_known_only_with_its_staging_folder(string? token, bool isGenerated, bool isStaged, bool expected)
    {
        ClusterFacts facts = Facts(Three) with
        {
            Topology = Three with { InitialClusterToken = token, InitialClusterTokenGenerated = isGenerated },
            Staged = new("/staging") { Topology = isStaged ? Three : null },
        };

        Assert.Equal(expected, facts.Roles.IsTokenKnown);
    }

    [Fact]
    public void Without_a_recorded_ID_the_cluster_is_the_one_that_most_hosts_of_this_build_have()
    {
        EtcdTopology first = Three with { ClusterId = null }, other = first with { InitialClusterToken = "other" };
        EtcdTopology plain = first with { InitialClusterToken = null }, lost = plain with { InitialClusterTokenGenerated = true };
        ulong computed = EtcdIds.ClusterId(first);
        static HostFacts Misnamed(EtcdTopology topology) => Host(topology, 0) with { Etcd = Host(topology, 1).Etcd };

        Assert.Equal("c", Facts(first, Host(first, 0, clusterId: 0xB), Host(first, 1), Host(first, 2)).ClusterId);
        Assert.Equal("c", Facts(Three, Host(Three, 0, clusterId: 0xB)).ClusterId);
        Assert.Equal("c", Facts(first, Misnamed(first)).ClusterId);
        Assert.Equal(EtcdIds.Hex(computed), Facts(first, Uninstalled(Host(first, 0, computed))).ClusterId);
        Assert.Null(Facts(first, Host(other, 0)).ClusterId);

        // Every cluster can have etcd's default token, so the name and the CA must match as well.
        Assert.Equal("c", Facts(plain, WithoutCertificates(Host(plain, 0))).ClusterId);
        Assert.Null(Facts(plain, Misnamed(plain)).ClusterId);
        Assert.Null(Facts(plain, WithCa(Host(plain, 0), OtherCa())).ClusterId);

        Assert.Equal("c", Facts(lost, Host(other, 0)).ClusterId);
        Assert.Null(Facts(lost, Misnamed(other)).ClusterId);
    }

    [Fact]
    public void Only_the_quorum_of_this_cluster_ends_the_first_build()
    {
        EtcdTopology first = Three with { ClusterId = null };

        Assert.True((Facts(first) with { RunningClusterId = "c" }).IsBootstrapped);
        Assert.False((Facts(first) with { RunningClusterId = "b" }).IsBootstrapped);
        Assert.False(Facts(first, Empty(first, 0)).IsBootstrapped);
    }

    [Fact]
    public void The_dangers_of_the_next_start_are_checked_before_an_operation_begins()
    {
        HostFacts host = Host(Three, 2);
        ClusterFacts node = With(Healthy(), Edit(host, e => e with { Kubeconfig = "/etc/kubernetes/kubelet.conf" }));
        ClusterFacts forced = With(Healthy(), Host(Three with { ExtraArgs = [new("force-new-cluster", "true")] }, 2));
        ClusterFacts elsewhere = With(Healthy(), Host(Three with { DataDir = "/data" }, 2));

        AssertRefuses(SafetyRules.Refusal, node, "KubeletBelongsToCluster", [RotateCa, Install, Upgrade, ChangeMember, UninstallCluster]);
        AssertRefuses(SafetyRules.Refusal, With(Healthy(), Unmounted(host)), NotMounted, [RotateCa, Install, Upgrade, ChangeMember]);
        AssertRefuses(
            SafetyRules.Refusal, With(Healthy(), Unreadable(host)), "DataDirectoryUnreadable", [RotateCa, Install, Upgrade, ChangeMember]);
        AssertRefuses(SafetyRules.Refusal, forced, "ForceNewClusterSet", [RotateCa, Upgrade]);
        AssertRefuses(
            SafetyRules.Refusal,
            elsewhere,
            "DataDirectoryMismatch",
            [RotateCa, Install, Upgrade, ChangeMember, UninstallCluster, ScheduleBackups]);
        Assert.Null(Refusal(node, Install, 0, 1));
    }

    [Fact]
    public void A_topology_from_before_a_restore_is_stale()
    {
        HostFacts[] restored = [.. Enumerable.Range(0, 3).Select(i => Host(Three, i, clusterId: 0xB))];
        ClusterFacts two = With(Facts(Three), restored[1], restored[2]);
        ClusterFacts split = Facts(Three, Host(Three, 0, clusterId: 0xA), restored[1], restored[2]);

        AssertRefuses(FreshnessRule.ClusterIdRefusal, two, Stale, AllBut());
        AssertRefuses(FreshnessRule.ClusterIdRefusal, Facts(Three, restored[0]), Stale, AllBut());
        AssertRefuses(FreshnessRule.ClusterIdRefusal, With(two, Marked(restored[1], hasStarted: true)), Stale, AllBut(Restore));
        AssertAllows(FreshnessRule.ClusterIdRefusal, With(Facts(Three), restored[2]));
        AssertAllows(FreshnessRule.ClusterIdRefusal, With(two, Uninstalled(restored[2])));
        AssertAllows(FreshnessRule.ClusterIdRefusal, With(two, Foreign(2)));
        AssertAllows(FreshnessRule.ClusterIdRefusal, Facts(Three, Marked(restored[0])));
        Wording.Approve(Text(FreshnessRule.ClusterIdRefusal, split, Operate));
    }

    [Fact]
    public void A_cluster_that_has_moved_to_other_hosts_is_not_treated_as_lost()
    {
        ClusterFacts moved = WithEntry(With(Healthy(), Empty(Three, 2)), 2, e => e with { PeerUrls = ["https://10.0.0.9:2380"] });

        AssertRefuses(
            FreshnessRule.UnlistedMembersRefusal, Facts(Three) with { UnlistedMembers = new[] { "infra3" } }, Stale,
            AllBut(Auxiliary, Stop, Migrate));
        AssertRefuses(FreshnessRule.UnlistedMembersRefusal, With(moved, Empty(Three, 1)), Stale, AllBut(Auxiliary, Stop, Migrate));
        AssertAllows(FreshnessRule.UnlistedMembersRefusal, moved);
    }

    [Fact]
    public void A_member_that_has_left_its_host_is_reported_with_the_URL_at_which_it_has_answered()
    {
        const string Url = "https://10.0.0.9:2379";
        ClusterFacts facts = Status.Diagnosis.FactEdits.WithHealth(
            Status.Diagnosis.FactEdits.Healthy, row => row.Member!.Name == "infra2" ? row with { Endpoint = Url } : row);
        ClusterFacts moved = With(facts, Empty(facts.Topology, 2));

        Wording.Mentions(Text(FreshnessRule.UnlistedMembersRefusal, moved, Operate), $"infra2 answers at {Url}");
    }

    [Fact]
    public void Each_difference_from_the_member_list_refuses_the_operations_that_depend_on_it()
    {
        ClusterOperation[] membership = [AddMember, RemoveMember, RepairMember, ChangeMember];
        ClusterOperation[] targetsOnly = [Operate, Stop, UninstallCluster, ConfigureKubelet];
        ClusterFacts facts = Healthy();
        ClusterFacts renamed = WithEntry(facts, 2, e => e with { Name = "c" });
        ClusterFacts moved = WithEntry(facts, 2, e => MovedTo(e, "10.0.0.9"));
        ClusterFacts shrunk = facts with { MemberList = [.. facts.MemberList!.Take(2)] };
        ClusterFacts grown = facts with { MemberList = WithQuorum(Facts(Cluster(4))).MemberList };

        AssertRefuses(FreshnessRule.ContentRefusal, renamed, Stale, AllBut(Auxiliary, Restore, Migrate, ChangeMember));
        AssertRefuses(FreshnessRule.ContentRefusal, renamed, Stale, AllBut([Auxiliary, Restore, Migrate, .. targetsOnly]), 0);
        AssertRefuses(FreshnessRule.ContentRefusal, moved, Stale, AllBut([Auxiliary, Restore, Migrate, .. membership]));
        AssertRefuses(FreshnessRule.ContentRefusal, shrunk, Stale, AllBut([Auxiliary, Restore, Migrate, .. membership, .. targetsOnly]));
        AssertRefuses(FreshnessRule.ContentRefusal, grown, Stale, AllBut([Auxiliary, Restore, Migrate, .. membership, .. targetsOnly]));
        AssertAllows(FreshnessRule.ContentRefusal, WithEntry(facts, 2, e => e with { Name = "" }));
        Assert.Contains("named c", Assert.Single(FreshnessRule.MemberDifferences(renamed)));
        Assert.Contains("10.0.0.9", Assert.Single(FreshnessRule.MemberDifferences(moved)));
    }

    [Theory]
    [InlineData("https://10.0.0.9:2380")]
    [InlineData("https://127.0.0.1:2380")]
    public void A_wrong_peer_URL_of_a_member_that_runs_on_its_own_host_does_not_make_the_topology_stale(string url)
        => AssertAllows(FreshnessRule.ContentRefusal, WithEntry(Healthy(), 2, e => e with { PeerUrls = [url] }));

    [Fact]
    public void A_staging_folder_with_another_CA_than_all_members_is_stale()
    {
        ClusterFacts facts = Healthy();

        AssertRefuses(
            FreshnessRule.ContentRefusal, facts with { Staged = facts.Staged with { Ca = OtherCa() } }, Stale,
            AllBut(Auxiliary, ReplaceFiles, ConfigureKubelet, UninstallCluster));
        AssertAllows(FreshnessRule.ContentRefusal, With(facts, WithCa(Host(Three, 0), OtherCa())));
        AssertAllows(FreshnessRule.ContentRefusal, facts with { Staged = new("/staging") });
    }

    [Fact]
    public void No_member_is_installed_with_fewer_or_more_CAs_than_the_cluster_trusts()
    {
        ClusterOperation[] installing = [Install, AddMember, RepairMember, Restore, Migrate];
        PlacedCertificate both = new(CaFile.Pem + OtherCa().Pem, Make.Now);
        ClusterFacts facts = Healthy();
        ClusterFacts wider = With(facts, WithCa(Host(Three, 0), both), WithCa(Host(Three, 1), both));

        AssertRefuses(FreshnessRule.ContentRefusal, wider, Stale, installing);
        AssertRefuses(FreshnessRule.ContentRefusal, facts with { Staged = facts.Staged with { Ca = both } }, Stale, installing);
        Assert.NotEmpty(FreshnessRule.FileDifferences(wider));
        AssertAllows(FreshnessRule.ContentRefusal, wider with { Staged = facts.Staged with { Ca = both } });
        AssertAllows(FreshnessRule.ContentRefusal, wider with { Staged = facts.Staged with { IsRotatingCa = true } });
        AssertAllows(FreshnessRule.ContentRefusal, With(facts, WithCa(Host(Three, 0), both)));
    }

    [Fact]
    public void The_only_survivor_cannot_make_a_restore_depend_on_its_further_CA()
    {
        PlacedCertificate both = new(CaFile.Pem + OtherCa().Pem, Make.Now);
        ClusterFacts facts = Healthy() with { Hosts = [Host(Three, 0)] };

        AssertAllows(FreshnessRule.ContentRefusal, facts with { Hosts = [WithCa(Host(Three, 0), both)] });
        Assert.NotEmpty(FreshnessRule.FileDifferences(facts with { Staged = facts.Staged with { Ca = both } }));
    }

    [Fact]
    public void Newer_certificates_are_renewed_only_if_no_SAN_and_no_key_algorithm_is_lost()
    {
        ClusterOperation[] copying = [Install, CopyFiles, ReplaceFiles, Upgrade, AddMember, RepairMember, ChangeMember, Restore];
        DateTimeOffset later = Make.Now.AddHours(1);
        HostFacts host = Host(Three, 0), renewed = WithLeaf(host, later);
        HostFacts withSan = WithCertificate(host, Peer, Leaf(host.Member with { PeerCertSans = ["etcd.example.com"] }, later));
        using IssuingCa issuer = Make.Issuer(Ca);
        PemWithKey otherKey = CertificateFactory.CreateLeaf(Make.Profile(Peer), issuer, EtcdKeyAlgorithm.EcdsaP384, later, Make.Year);

        AssertRefuses(FreshnessRule.ContentRefusal, With(Healthy(), renewed), Stale, copying);
        AssertRefuses(FreshnessRule.ContentRefusal, With(Healthy(), withSan), Stale, [.. copying, RenewCertificates, RotateCa]);
        AssertRefuses(
            FreshnessRule.ContentRefusal,
            With(Healthy(), WithCertificate(host, Peer, new(otherKey.Pem, later))),
            Stale,
            [.. copying, RenewCertificates, RotateCa]);
        AssertAllows(FreshnessRule.ContentRefusal, With(Healthy(), renewed with { Etcd = Host(Three, 1, clusterId: 0xB).Etcd }));
    }

    [Fact]
    public void A_CA_key_that_was_removed_from_its_host_is_not_copied_there_again()
    {
        EtcdTopology topology = Three with { CaKeyHost = "infra0" };
        ClusterFacts withoutKey = WithQuorum(Facts(topology));
        ClusterFacts facts = withoutKey with { Staged = withoutKey.Staged with { HasCaKey = true } };
        EtcdTopology first = topology with { ClusterId = null };

        AssertRefuses(
            FreshnessRule.ContentRefusal, facts, Stale,
            [Install, CopyFiles, Upgrade, AddMember, RepairMember, ChangeMember, Restore, RotateCa]);
        AssertAllows(FreshnessRule.ContentRefusal, withoutKey);
        AssertAllows(FreshnessRule.ContentRefusal, facts with { Topology = first, RunningClusterId = null });
        AssertAllows(FreshnessRule.ContentRefusal, facts with { Staged = facts.Staged with { Topology = Three } });
        AssertAllows(FreshnessRule.ContentRefusal, With(facts, Host(Three, 0) with { AppliedSettings = new(HasCaKey: true, null) }));
        AssertAllows(FreshnessRule.ContentRefusal, With(facts, WithoutCertificates(Host(Three, 0))));
    }

    [Fact]
    public void A_backup_schedule_that_was_changed_on_the_hosts_is_not_reverted()
    {
        EtcdBackupScheduleSettings own = new(), changed = new() { Interval = TimeSpan.FromHours(1) };
        ClusterFacts withoutTimers = WithQuorum(Facts(Three with { BackupSchedule = own }));
        ClusterFacts onOneHost = With(withoutTimers, Host(Three, 0) with { AppliedSettings = new(false, changed) });
        ClusterFacts facts = With(onOneHost, Host(Three, 2) with { AppliedSettings = new(false, changed) });

        AssertRefuses(
            FreshnessRule.ContentRefusal, facts, Stale, [Install, ScheduleBackups, Upgrade, AddMember, RemoveMember, ChangeMember]);
        AssertRecoveryKeepsTimers(facts);
        AssertAllows(FreshnessRule.ContentRefusal, withoutTimers);
        AssertAllows(FreshnessRule.ContentRefusal, onOneHost);
        AssertAllows(FreshnessRule.ContentRefusal, facts with { Staged = facts.Staged with { Topology = Three } });
        AssertAllows(FreshnessRule.ContentRefusal, With(facts, Host(Three, 1) with { AppliedSettings = new(false, own) }));
    }

    [Fact]
    public void The_version_of_the_topology_is_compared_with_the_newest_member()
    {
        ClusterOperation[] writing = [Install, AddMember, RepairMember, ChangeMember, Restore, Migrate];
        HostFacts patched = Host(Three with { ImageTag = "3.5.30-0" }, 0);
        ClusterFacts facts = With(Healthy(), patched);

        ClusterOperation[] exceptItsRepair = [.. writing.Except([RepairMember])];
        AssertRefuses(FreshnessRule.ContentRefusal, With(facts, Host(Three with { ImageTag = "3.5.30-0" }, 1)), Stale, writing, target: 2);
        AssertRefuses(FreshnessRule.ContentRefusal, facts, "HostVersionNewer", writing, target: 2);
        AssertRefuses(FreshnessRule.ContentRefusal, facts, "HostVersionNewer", exceptItsRepair, target: 0);
        AssertRefuses(FreshnessRule.ContentRefusal, With(facts, Stopped(patched)), "HostVersionNewer", writing, target: 2);
        AssertAllows(FreshnessRule.ContentRefusal, With(facts, Edit(patched, e => e with { Own = [] })));
        AssertAllows(FreshnessRule.ContentRefusal, With(facts, Recording(patched, OperationKind.Upgrade)));
        AssertAllows(FreshnessRule.ContentRefusal, facts with { Topology = Three with { ClusterId = null }, RunningClusterId = null });
    }

    [Fact]
    public void An_unfinished_restore_allows_only_the_operations_that_finish_or_abandon_it()
    {
        ulong restoredId = EtcdIds.ClusterId(Three with { InitialClusterToken = "token", ClusterId = null });
        HostFacts started = Marked(Host(Three, 0, restoredId), hasStarted: true);
        ClusterFacts facts = Facts(Three, started, Marked(Host(Three, 1, restoredId)), Host(Three, 2));

        AssertRefuses(UnfinishedRule.CheckRestore, facts, "RestoreUnfinished", AllBut(Restore, UninstallCluster, Auxiliary));
        Assert.True(UnfinishedRule.IsRestoring(Facts(Three, Uninstalled(started))));
        Assert.False(UnfinishedRule.IsRestoring(Facts(Three, started)));
        Assert.False(UnfinishedRule.IsRestoring(facts with { RunningClusterId = "c" }));
        Assert.False(UnfinishedRule.IsRestoring(Facts(Three, Marked(Foreign(2)))));
        Assert.False(UnfinishedRule.IsRestoring(Facts(Three, Marked(Host(Three, 0, restoredId)), Host(Three, 1), Host(Three, 2))));
        Assert.False(UnfinishedRule.IsRestoring(Facts(Three, Marked(Host(Three, 0, clusterId: 0xB)), Host(Three, 1), Host(Three, 2))));
    }

    [Fact]
    public void The_files_of_a_restore_are_removable_once_the_cluster_has_a_quorum_and_all_manifests()
    {
        HostFacts marked = Marked(Host(Three, 0));

        Assert.Equal([marked], UnfinishedRule.WithFinishedRestore(With(Healthy(), marked)));
        Assert.Empty(UnfinishedRule.WithFinishedRestore(With(Facts(Three), marked)));
        Assert.Empty(UnfinishedRule.WithFinishedRestore(With(Healthy(), marked, Uninstalled(Marked(Host(Three, 1))))));
    }

    [Fact]
    public void An_unfinished_CA_rotation_needs_its_staging_folder()
    {
        ClusterFacts facts = Healthy();
        HostFacts both = WithCa(Host(Three, 0), new(Ca.Pem + OtherCa().Pem, Make.Now));
        ClusterFacts elsewhere = With(facts, Recording(both, OperationKind.CaRotation));

        AssertRefuses(
            UnfinishedRule.CheckOthers,
            facts with { Staged = facts.Staged with { IsRotatingCa = true } },
            Unfinished,
            [Upgrade, AddMember, ChangeMember]);
        AssertRefuses(UnfinishedRule.CheckOthers, elsewhere, Unfinished, AllButRoutineAnd(ScheduleBackups));
        AssertAllows(UnfinishedRule.CheckOthers, With(facts, both));
        Assert.Contains("/other-staging of ann@laptop", Text(UnfinishedRule.CheckOthers, elsewhere, Install));
    }

    [Fact]
    public void A_CA_rotation_whose_staging_folder_is_lost_is_abandoned_only_on_request()
    {
        HostFacts both = WithCa(Host(Three, 0), new(Ca.Pem + OtherCa().Pem, Make.Now));
        ClusterFacts facts = With(Healthy(), Recording(both, OperationKind.CaRotation)) with { Staged = new("/staging") };

        AssertRefuses(UnfinishedRule.CheckOthers, facts, Unfinished, AllButRoutineAnd(ScheduleBackups));
        Assert.Null(UnfinishedRule.CheckOthers(facts, new(RotateCa, Three.Members) { MayAbandonRotation = true }));
        Assert.Contains("-AbandonUnfinished", Text(UnfinishedRule.CheckOthers, facts, RotateCa));
        Assert.DoesNotContain(
            "-AbandonUnfinished",
            Text(UnfinishedRule.CheckOthers, facts with { Staged = facts.Staged with { IsRotatingCa = true } }, Upgrade));
    }

    [Fact]
    public void A_refused_change_of_the_minor_version_names_the_topology()
    {
        ClusterFacts facts = With(Healthy(), [.. Enumerable.Range(0, 3).Select(i => Host(Three with { ImageTag = "3.4.23-0" }, i))]);

        EtcdHaException? refusal = FreshnessRule.ContentRefusal(facts, new(Install, Three.Members));

        Assert.Equal(("MinorVersionChange", facts.Topology), (refusal?.ErrorId, refusal?.Subject));
    }

    [Fact]
    public void An_unfinished_upgrade_keeps_its_last_old_member()
    {
        ClusterOperation[] allowed = [Upgrade, RenewCertificates, ConfigureClients, ScheduleBackups];
        EtcdTopology old = Three with { ImageTag = "3.4.23-0" };
        ClusterFacts held = With(Healthy(), Host(old, 2));
        ClusterFacts recorded = With(held, Recording(Host(Three, 0), OperationKind.Upgrade));

        AssertRefuses(UnfinishedRule.CheckOthers, held, Unfinished, AllButRoutineAnd(allowed), 2);
        AssertRefuses(UnfinishedRule.CheckOthers, held, Unfinished, AllButRoutineAnd([.. allowed, RemoveMember, RepairMember, Restore]), 0);
        AssertAllows(UnfinishedRule.CheckOthers, With(Healthy(), Host(Three with { ImageTag = "3.5.15-0" }, 2)));
        Assert.DoesNotContain("Update-EtcdCluster", Text(UnfinishedRule.CheckOthers, held, Install));
        Assert.DoesNotContain("-FinishUpgrade", Text(UnfinishedRule.CheckOthers, held, Install));
        Assert.Contains("-EtcdVersion 3.5.99", Text(UnfinishedRule.CheckOthers, recorded, Install));
    }

    [Fact]
    public void An_unfinished_member_change_allows_the_commands_that_finish_it()
    {
        ClusterOperation[] allowed = [AddMember, RemoveMember, RepairMember, Restore, Migrate];
        HostFacts recording = Recording(Host(Three, 0), OperationKind.MemberChange);
        ClusterFacts learner = WithEntry(Healthy(), 2, e => e with { IsLearner = true });
        ClusterFacts grown = Healthy() with { MemberList = WithQuorum(Facts(Cluster(4))).MemberList };

        AssertRefuses(UnfinishedRule.CheckOthers, learner, Unfinished, AllButRoutineAnd(allowed));
        AssertRefuses(UnfinishedRule.CheckOthers, With(grown, recording), Unfinished, AllButRoutineAnd([.. allowed, ChangeMember]));
        AssertAllows(UnfinishedRule.CheckOthers, grown);
        Assert.DoesNotContain("-EtcdMember", Text(UnfinishedRule.CheckOthers, learner, Install));
        AssertRefuses(
            UnfinishedRule.CheckOthers, WithEntry(grown, 3, e => e with { IsLearner = true }), Unfinished, AllButRoutineAnd(allowed));
        Assert.Contains("infra9=10.0.0.99", Text(UnfinishedRule.CheckOthers, With(learner, recording), Install));
    }

    // Each line has two reasons for a refusal, and expects the cause rather than the symptom.
    [Fact]
    public void The_rules_are_applied_in_order()
    {
        HostFacts node = Edit(Host(Three, 0), e => e with { Kubeconfig = "/etc/kubernetes/kubelet.conf" });
        ClusterFacts wiped = Facts(Three, Host(Three, 0), Empty(Three, 1), Empty(Three, 2));
        ClusterFacts learner = WithEntry(Healthy(), 2, e => e with { IsLearner = true });
        ClusterFacts rotating = learner with { Staged = learner.Staged with { IsRotatingCa = true } };
        HostFacts old = Host(Three with { ImageTag = "3.4.23-0" }, 1);

        Assert.Equal("RestoreUnfinished", Refusal(Facts(Three, Marked(Host(Three, 0, clusterId: 0xB))), Install));
        Assert.Equal(Stale, Refusal(Facts(Three, Host(Three, 0, clusterId: 0xB)), Install));
        Assert.Equal("HostBelongsToOtherCluster", Refusal(With(Healthy(), node, Foreign(2)), Install));
        Assert.Equal("KubeletBelongsToCluster", Refusal(With(wiped, node) with { UnlistedMembers = new[] { "infra3" } }, Install));
        Assert.Equal(Stale, Refusal(wiped with { UnlistedMembers = new[] { "infra3" } }, Install));
        Assert.Equal(BootstrapRefused, Refusal(With(wiped, Recording(Host(Three, 0), OperationKind.Upgrade)), Install));
        Assert.Equal(Unfinished, Refusal(WithEntry(learner, 1, e => e with { Name = "b" }), Install));
        Assert.Equal(Stale, Refusal(WithEntry(With(Healthy(), Empty(Three, 2)), 1, e => e with { Name = "b" }), Install));
        Assert.Contains("unfinished CA rotation", Text(SafetyRules.Refusal, With(rotating, old), ChangeMember));
        Assert.Contains("unfinished upgrade", Text(SafetyRules.Refusal, With(learner, old), ChangeMember));
    }

    private static void AssertRefuses(Rule rule, ClusterFacts facts, string errorId, ClusterOperation[] refused, int? target = null)
    {
        IReadOnlyList<EtcdMember> targets = target is { } index ? [facts.Topology.Members[index]] : facts.Topology.Members;
        var actual = AllBut().Select(operation => (Operation: operation, Error: rule(facts, new(operation, targets))))
            .Where(result => result.Error is not null).ToArray();

        Assert.Equal(
            refused.Order().Select(operation => (operation, errorId)), actual.Select(result => (result.Operation, result.Error!.ErrorId)));
        Assert.All(actual, result => Assert.True(result.Error!.Subject is EtcdMember or EtcdTopology));
    }

    private static void AssertAllows(Rule rule, ClusterFacts facts) => AssertRefuses(rule, facts, "", []);

    private static ClusterOperation[] AllBut(params ClusterOperation[] allowed) => [.. Enum.GetValues<ClusterOperation>().Except(allowed)];

    private static ClusterOperation[] AllButRoutineAnd(params ClusterOperation[] allowed)
        => AllBut([Auxiliary, Operate, Stop, UninstallCluster, ConfigureKubelet, .. allowed]);

    private static string? Id(Rule rule, ClusterFacts facts, ClusterOperation operation)
        => rule(facts, new(operation, facts.Topology.Members))?.ErrorId;

    private static string Text(Rule rule, ClusterFacts facts, ClusterOperation operation)
        => Text(rule(facts, new(operation, facts.Topology.Members)));

    private static string Text(EtcdHaException? error) => $"{error?.Message} {error?.RecommendedAction}";

    private static ClusterFacts Healthy() => WithQuorum(Facts(Three));

    private static ClusterFacts With(ClusterFacts facts, params HostFacts[] hosts)
        => facts with { Hosts = [.. facts.Hosts.Select(old => hosts.FirstOrDefault(h => h.Member.Name == old.Member.Name) ?? old)] };

    private static ClusterFacts WithEntry(ClusterFacts facts, int index, Func<EtcdClusterMember, EtcdClusterMember> change)
        => facts with { MemberList = [.. facts.MemberList!.Select((entry, i) => i == index ? change(entry) : entry)] };

    private static HostFacts Edit(HostFacts host, Func<HostEtcd, HostEtcd> change) => host with { Etcd = change(host.Etcd) };

    private static HostFacts Foreign(int index) => WithCa(
        WithLeaf(Host(Three with { InitialClusterToken = "other" }, index, clusterId: 0xB), Make.Now.AddHours(1)), OtherCa());

    private static HostFacts Uninstalled(HostFacts host) => Edit(host, e => e with { All = [], Own = [], Manifest = null });

    private static HostFacts Stopped(HostFacts host) => Edit(Uninstalled(host), e => e with { Stopped = host.Etcd.Manifest });

    private static HostFacts Unreadable(HostFacts host)
        => Edit(host, e => e with { ReadFailure = new("/var/lib/etcd", "Input/output error", null) });

    private static HostFacts Unmounted(HostFacts host)
        => Edit(host, e => e with { MissingMount = new("/var/lib/etcd", "/etc/fstab") });

    private static HostFacts Marked(HostFacts host, bool hasStarted = false)
    {
        string id = EtcdIds.Hex(EtcdIds.ClusterId(Three with { InitialClusterToken = "token", ClusterId = null }));
        return host with { Restore = new RestoreRecord("token", $"source for {id} by image", new(1, 2), hasStarted, false, false) };
    }

    private static HostFacts Recording(HostFacts host, OperationKind kind)
    {
        OperationRecord record = kind switch
        {
            OperationKind.Upgrade => new UpgradeRecord("3.5.99"),
            OperationKind.CaRotation => new RotationRecord("/other-staging", "ann@laptop"),
            _ => new MemberChangeRecord(MemberAction.Add, "infra9", "10.0.0.99"),
        };
        return host with { Operations = [record] };
    }

    private static PlacedCertificate OtherCa() => new(Make.Ca().Pem, Make.Now);

    private static HostFacts WithCa(HostFacts host, PlacedCertificate ca) => WithCertificate(host, KubeadmCertificates.CaName, ca);

    private static HostFacts WithCertificate(HostFacts host, string name, PlacedCertificate certificate)
        => host with { Certificates = new Dictionary<string, PlacedCertificate>(host.Certificates) { [name] = certificate } };

    private static HostFacts WithoutCertificates(HostFacts host)
        => host with { Certificates = new Dictionary<string, PlacedCertificate>() };
}
