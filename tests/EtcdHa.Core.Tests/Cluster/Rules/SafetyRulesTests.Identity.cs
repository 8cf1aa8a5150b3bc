using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Tests.Documents.Pki;
using static EtcdHa.Core.Cluster.Rules.ClusterOperation;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed partial class SafetyRulesTests
{
    private const string OwnUid = "00000000-0000-0000-0000-00000000000a";
    private const string OtherUid = "00000000-0000-0000-0000-00000000000b";

    private static EtcdTopology Prod => Three with { ClusterUid = OwnUid };

    [Theory]
    [InlineData(OwnUid, "b", false, "Leftover")] // Restored, with a new CA.
    [InlineData(OtherUid, "b", true, "Foreign")] // Two clusters share a CA.
    [InlineData(OtherUid, "c", true, "Foreign")] // Installed again with the same token and CA.
    [InlineData(OwnUid, "c", false, "Member")]
    public void The_UID_decides_the_role_of_a_host_whatever_its_cluster_ID_and_CA(string uid, string id, bool hasSameCa, string expected)
    {
        HostFacts host = Host(Prod, 0, Convert.ToUInt64(id, 16)) with { Records = [new(new(id), uid, 5)] };
        host = hasSameCa ? host : WithCa(WithLeaf(host, Make.Now.AddHours(1)), OtherCa());

        Assert.Equal(expected, $"{Facts(Prod, host).Roles.Of(host)}");
    }

    [Fact]
    public void A_host_with_the_same_name_and_CA_but_no_record_is_not_taken_for_a_member()
    {
        HostFacts host = WithLeaf(Host(Prod, 0, clusterId: 0xB), Make.Now.AddHours(1));

        Assert.Equal("HostBelongsToOtherCluster", Refusal(With(WithQuorum(Facts(Prod)), host), UninstallCluster));
    }

    [Fact]
    public void A_host_that_missed_a_restore_is_recognized_by_the_records_of_the_other_hosts()
    {
        HostFacts missed = WithCa(WithLeaf(Host(Prod, 0, clusterId: 0xB), Make.Now.AddHours(1)), OtherCa());
        HostFacts restored = Host(Prod, 1) with { Records = [new(new("b"), OwnUid, 0), new(new("c"), OwnUid, 9)] };

        Assert.Equal(HostRole.Leftover, Facts(Prod, missed, restored).Roles.Of(missed));
        Assert.Equal(HostRole.Foreign, Facts(Prod, missed with { Records = [new(new("b"), OtherUid, 1)] }, restored).Roles.Of(
            missed with { Records = [new(new("b"), OtherUid, 1)] }));
    }

    [Fact]
    public void A_member_that_missed_the_acceptance_of_a_data_loss_stays_a_member()
    {
        HostFacts missed = Host(Prod, 0) with { Records = [new(new("c"), OtherUid, 9)] };

        Assert.Equal(HostRole.Member, Facts(Prod, missed, Host(Prod, 1) with { Records = [new(new("c"), OwnUid, 2)] }).Roles.Of(missed));
    }

    [Fact]
    public void An_old_record_does_not_identify_a_host_that_was_reused_by_hand()
    {
        HostFacts reused = Foreign(0) with { Records = [new(new("c"), OwnUid, 9)] };

        Assert.Equal(HostRole.Foreign, Facts(Prod, reused).Roles.Of(reused));
    }

    [Fact]
    public void A_later_cluster_with_the_default_token_on_the_same_addresses_is_not_uninstalled()
    {
        EtcdTopology retired = Prod with { InitialClusterToken = null };
        HostFacts[] later = [.. retired.Members.Select((_, i) => WithCa(WithLeaf(Host(retired, i), Make.Now.AddHours(1)), OtherCa()))];

        Assert.Equal("HostBelongsToOtherCluster", Refusal(Facts(retired, later), UninstallCluster));
    }

    [Theory]
    [InlineData(OwnUid, "Empty")]
    [InlineData(OtherUid, "Foreign")]
    public void A_wiped_host_with_the_same_CA_and_another_token_is_judged_by_its_records(string uid, string expected)
    {
        HostFacts wiped = WithLeaf(Host(Prod with { InitialClusterToken = "other" }, 0, clusterId: null), Make.Now.AddHours(1)) with
        {
            Records = [new(new("b"), uid, 9)],
        };

        Assert.Equal(expected, $"{Facts(Prod, wiped).Roles.Of(wiped)}");
    }

    [Fact]
    public void A_topology_without_a_UID_gets_the_one_that_is_recorded_for_its_cluster_ID()
    {
        HostFacts host = Host(Three, 0) with { Records = [new(new("a"), OtherUid, 1), new(new("c"), OwnUid, 9)] };

        Assert.Equal(OwnUid, Facts(Three, host).Identity.Uid);
        Assert.Equal(["c"], Facts(Three, host).Identity.ClusterIds);
    }

    [Theory]
    [InlineData(OwnUid, null, "Ours")]
    [InlineData(OtherUid, "first-build", "Foreign")]
    [InlineData(null, "first-build", "Unknown")]
    [InlineData(null, "other", "Unknown")]
    public void A_snapshot_with_the_same_addresses_is_judged_by_its_UID_and_not_by_a_fixed_token(
        string? uid, string? token, string expected)
        => Assert.Equal(
            expected, $"{ClusterIdentity.Of(Prod).Owns(ClusterIdentity.Of(SnapshotOf(token) with { ClusterUid = uid }, null))}");

    [Fact]
    public void The_description_of_a_backup_cannot_claim_the_snapshot_of_another_cluster()
    {
        EtcdBackup backup = BackupOf(SnapshotOf("other") with { ClusterUid = OtherUid }, OwnUid);

        Assert.Equal(Ownership.Unknown, Facts(Prod).Identity.Owns(ClusterIdentity.Of(backup)));
    }

    [Fact]
    public void The_IDs_of_the_default_token_do_not_identify_a_snapshot()
    {
        EtcdTopology plain = Prod with { InitialClusterToken = null, ClusterId = null };
        plain = plain with { ClusterId = EtcdIds.Hex(EtcdIds.ClusterId(plain)) };
        ClusterIdentity snapshot = ClusterIdentity.Of(SnapshotOf(token: null), null);
        HostFacts host =
            Edit(Host(plain, 0), e => e with { DataIds = new(EtcdIds.MemberId(plain, plain.Members[0]), EtcdIds.ClusterId(plain)) });

        Assert.Equal((Ownership.Unknown, plain.ClusterId), (Facts(plain, host).Identity.Owns(snapshot), snapshot.Name));
    }

    [Fact]
    public void A_snapshot_without_a_UID_from_before_a_restore_is_recognized_by_the_record_of_its_cluster_ID()
    {
        ClusterIdentity snapshot = ClusterIdentity.Of(SnapshotOf("earlier"), null);

        Assert.Equal(
            Ownership.Ours, Facts(Prod, Host(Prod, 0) with { Records = [new(new(snapshot.Name), OwnUid, 0)] }).Identity.Owns(snapshot));
    }

    [Fact]
    public void A_snapshot_without_a_UID_is_recognized_by_a_member_that_joined_later()
    {
        EtcdSnapshot snapshot = SnapshotOf(token: null);
        snapshot = snapshot with { Members = [.. snapshot.Members, new("1", "infra0") { PeerUrls = ["https://10.0.0.9:2380"] }] };

        Assert.Equal(Ownership.Ours, Facts(Prod).Identity.Owns(ClusterIdentity.Of(snapshot, null)));
    }

    [Fact]
    public void The_history_has_only_the_records_and_scheduled_backups_of_this_cluster()
    {
        ScheduledBackup own = new("own.db", "c", default, 30) { Uid = OwnUid },
            other = new("other.db", "c", default, 90) { Uid = OtherUid };
        ClusterFacts facts =
            Facts(Prod, Host(Prod, 0) with { Records = [new(new("c"), OwnUid, 20), new(new("b"), OtherUid, 80)], Backups = [own, other] });

        Assert.Equal(30, facts.History.Highest);
        Assert.Equal(
            40, (facts with { Staged = facts.Staged with { Record = new ClusterRecord(new("c"), OwnUid, 40) } }).History.Highest);
    }

    [Theory]
    [InlineData("c", true, "Ours")]
    [InlineData("b", true, "Unknown")]
    [InlineData("c", false, "Unknown")]
    public void A_topology_without_a_UID_owns_the_backups_with_its_cluster_ID_and_CA(string id, bool hasSameCa, string expected)
    {
        ClusterIdentity cluster = new(Uid: null) { ClusterIds = ["c", "a"], Cas = ["new", "old"] };

        Assert.Equal(expected, $"{cluster.Owns(new(ClusterUid.Derive(id, hasSameCa ? "old" : "other")))}");
    }

    [Theory]
    [InlineData("a", "old", "Ours")]
    [InlineData("a", "other", "Unknown")]
    [InlineData("b", "old", "Unknown")]
    public void Without_a_UID_one_of_the_cluster_IDs_and_one_of_the_CAs_must_both_match(string id, string ca, string expected)
    {
        ClusterIdentity cluster = new(OwnUid) { ClusterIds = ["c", "a"], Cas = ["new", "old"] };

        Assert.Equal(expected, $"{cluster.Owns(new(Uid: null) { ClusterIds = [id], Cas = [ca] })}");
    }

    [Fact]
    public void A_topology_has_a_cluster_ID_if_it_records_one_or_if_its_token_is_known()
    {
        EtcdTopology pending = Three with { InitialClusterToken = null, InitialClusterTokenGenerated = true };

        Assert.Equal(["c"], ClusterIdentity.Of(pending).ClusterIds);
        Assert.Empty(ClusterIdentity.Of(pending with { ClusterId = null }).ClusterIds);
        Assert.Equal(
            ClusterIdentity.Of(SnapshotOf("first-build"), null).ClusterIds, ClusterIdentity.Of(Three with { ClusterId = null }).ClusterIds);
    }

    [Fact]
    public void A_host_has_the_cluster_IDs_of_its_data_and_of_its_records()
    {
        Assert.Equal(["c", "b"], ClusterIdentity.FromHost("c", [new(new("b"), OwnUid, 1)], ca: null, peer: null).ClusterIds);
        Assert.Equal(["b"], ClusterIdentity.FromHost(clusterId: null, [new(new("b"), OwnUid, 1)], ca: null, peer: null).ClusterIds);
    }

    [Fact]
    public void A_backup_of_data_without_the_key_has_the_UID_and_the_cluster_ID_of_its_description()
    {
        ClusterIdentity backup = ClusterIdentity.Of(BackupOf(SnapshotOf(token: null), OwnUid));

        Assert.Equal((OwnUid, "c"), (backup.Uid, backup.ClusterIds.Single()));
        Assert.Empty(backup.UniqueValues);
    }

    [Theory]
    [InlineData("c", null, true)]
    [InlineData("c", OtherUid, false)]
    [InlineData("b", null, false)]
    public void Only_the_member_IDs_on_hosts_of_this_cluster_identify_the_cluster(string id, string? uid, bool expected)
    {
        HostFacts host = Host(Prod, 0, Convert.ToUInt64(id, 16)) with { Records = uid is null ? [] : [new(new(id), uid, 5)] };

        Assert.Equal(expected, Facts(Prod, host).Identity.UniqueValues.Contains(host.MemberId));
    }

    [Fact]
    public void A_wiped_host_with_the_same_CA_and_no_record_could_join_the_cluster()
    {
        HostFacts wiped = WithLeaf(Host(Prod with { InitialClusterToken = "other" }, 0, clusterId: null), Make.Now.AddHours(1));
        HostFacts recorded = wiped with { Records = [new(new("b"), OtherUid, 9)] };

        Assert.Equal(HostRole.Empty, Facts(Prod, wiped).Roles.Of(wiped));
        Assert.Equal(HostRole.Empty, Facts(Three, recorded).Roles.Of(recorded));
    }

    // Each host is the cluster ID of its data. The topology's is c.
    [Theory]
    [InlineData("1 2 3", 3)]
    [InlineData("1 1 1", 0)] // One restored cluster: the member IDs differ.
    [InlineData("1 2 c", 0)]
    [InlineData("1 c c", 0)]
    public void Hosts_that_each_have_another_cluster_ID_are_separate_clusters(string ids, int expected)
    {
        HostFacts[] hosts = [.. ids.Split(' ').Select((id, i) => Host(Prod, i, Convert.ToUInt64(id, 16)))];

        Assert.Equal(expected, Facts(Prod, hosts).Roles.WithOwnCluster.Count);
    }

    [Fact]
    public void A_key_identifies_a_cluster_only_if_it_was_derived_there_or_is_recorded()
    {
        string derived = ClusterUid.Derive("c", "ca");
        EtcdTopology unknown = Prod with { ClusterId = null, ClusterUid = null };

        Assert.Equal(derived, ClusterIdentity.ChooseUid(unknown, "c", "ca", [], [derived]));
        Assert.Equal(OwnUid, ClusterIdentity.ChooseUid(unknown, "c", "ca", [new(new("b"), OwnUid, 1)], [null, OwnUid]));
        Assert.Equal(ClusterUid.Derive("b", "ca"), ClusterIdentity.ChooseUid(unknown, "b", "ca", [new(new("a"), OwnUid, 1)], [derived]));
    }

    [Fact]
    public void The_UID_of_the_topology_counts_only_for_its_cluster_ID_and_only_if_the_hosts_record_no_other()
    {
        EtcdTopology topology = Prod with { ClusterId = "c", ClusterUid = OwnUid };

        Assert.Equal(OwnUid, ClusterIdentity.ChooseUid(topology, "c", "ca", [], []));
        Assert.Equal(OwnUid, ClusterIdentity.ChooseUid(topology, "c", "ca", [new(new("c"), "other", 9), new(new("c"), OwnUid, 1)], []));
        Assert.Equal("other", ClusterIdentity.ChooseUid(topology, "c", "ca", [new(new("c"), "other", 1)], []));
        Assert.Equal(ClusterUid.Derive("b", "ca"), ClusterIdentity.ChooseUid(topology, "b", "ca", [], []));
    }

    private static EtcdBackup BackupOf(EtcdSnapshot snapshot, string uid)
        => new() { Path = "", Cluster = "", ClusterId = "c", ClusterUid = uid, Time = default, Source = "", Snapshot = snapshot };

    private static EtcdSnapshot SnapshotOf(string? token) => new()
    {
        Path = "snapshot.db",
        Length = 1,
        Sha256 = "",
        Members =
        [
            .. Three.Members.Select(m => new EtcdSnapshotMember(EtcdIds.Hex(EtcdIds.MemberId([m.PeerUrl(Three)], token)), m.Name)
            {
                PeerUrls = [m.PeerUrl(Three)],
            }),
        ],
    };
}
