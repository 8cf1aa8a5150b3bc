using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Rules;

/// <summary>A topology of one member, and a snapshot that names a second one.</summary>
public sealed class OldPeersTests
{
    private const string Peer = "10.0.0.7";

    private static readonly ModelHost Down = new(Role.Voter, Data.Own, Pod.Exited);

    [Fact]
    public void A_peer_that_only_the_snapshot_names_must_answer_or_be_declared_lost()
    {
        StatusFacts facts = Facts(new(Role.Voter, Data.Empty, Pod.Exited));

        EtcdAction restore = Assert.Single(ClusterStatus.Of(facts).NextSteps);

        Assert.Equal((Peer, false), PeerOf(facts));
        Assert.EndsWith($"-LostMember {Peer}", restore.Command, StringComparison.Ordinal);
        Wording.Mentions(restore.Description, Peer);
    }

    [Fact]
    public void A_peer_that_the_data_of_a_member_lists_as_removed_may_be_silent()
        => Assert.Equal((Peer, true), PeerOf(Facts(Down, host => host.WithMembers(new([], ["2"])))));

    [Fact]
    public void A_member_list_without_a_peer_does_not_show_that_it_was_removed()
        => Assert.Equal((Peer, false), PeerOf(Facts(ModelHost.Healthy)));

    [Fact]
    public void A_peer_in_the_data_of_a_member_counts_for_a_restore_from_that_member()
    {
        StatusFacts facts = Facts(Down, host => host.WithMembers(new([MemberAt("3", "https://10.0.0.8:2380")], [])));

        OldPeer peer = Assert.Single(OldPeers.Of(facts, new(facts.Topology.Members) { Survivor = "infra0" }, facts.Staged.Topology));

        Assert.Equal(("10.0.0.8", false), (peer.Address, peer.MayBeSilent));
    }

    [Theory]
    [InlineData($"https://{Peer}:2380")]
    [InlineData($"https://{Peer}:99999")]
    public void The_advice_for_a_rollback_names_a_peer_that_only_the_member_list_of_a_healthy_member_has(string peerUrl)
    {
        StatusFacts facts = ModelFacts.Of(new([ModelHost.Healthy]), host => host.WithMembers(null));
        EtcdClusterMember replaced = new("2", "infra1", [peerUrl], [$"https://{Peer}:2379"], IsLearner: false);
        EtcdEndpointHealth row = facts.Quorum.Members[0].Health! with { Member = facts.Topology.Members[0] };
        facts = facts.With(facts.View with { Sides = [new([row], [replaced])] });

        EtcdAction restore = RestoreAdvice.PlanUse(facts, facts.Copies.OfType<SnapshotCopy>().Single(), replacesRunning: true);

        Assert.Contains($"-LostMember {Peer}", restore.Command, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_peer_in_a_configuration_may_be_silent_only_if_a_database_has_a_member_list(bool hasList)
    {
        StatusFacts facts = ModelFacts.Of(new([Down]), host => host with
        {
            KubeadmConfig = $"initial-cluster: infra1=https://{Peer}:2380",
            Database = host.Summary with { Members = hasList ? new([MemberAt("1", "https://10.0.0.6:2380")], []) : null },
        });

        Assert.Equal((Peer, hasList), PeerOf(facts));
    }

    [Theory]
    [InlineData(true, $"infra1=https://{Peer}:2380")]
    [InlineData(false, $"infra1=https://{Peer}:2380")]
    [InlineData(true, $"https://{Peer}:2380")]
    [InlineData(true, $"infra1={Peer}:2380")]
    [InlineData(true, $"infra0=https://{Peer}:2380")]
    public void A_peer_in_the_manifest_is_hidden_neither_by_the_kubeadm_configuration_nor_by_the_running_etcd(bool hasConfig, string entry)
    {
        const string Own = "infra0=https://10.0.0.6:2380";
        StatusFacts facts = ModelFacts.Of(new([hasConfig ? Down : new(Role.Voter, Data.Own, Pod.Running)]), host => host with
        {
            KubeadmConfig = hasConfig ? $"initial-cluster: {Own}" : null,
            Etcd = host.Etcd with { Manifest = host.Etcd.Manifest!.Replace(Own, $"{Own},{entry}", StringComparison.Ordinal) },
            Database = host.Summary with { Members = null },
        });

        Assert.Equal(Peer, PeerOf(facts).Host);
    }

    [Fact]
    public void The_second_URL_of_a_member_is_no_other_peer()
    {
        const string Own = "https://10.0.0.6:2380", Second = "https://infra0.example:2380";
        StatusFacts facts = ModelFacts.Of(new([Down]), host => host with
        {
            KubeadmConfig = $"initial-cluster: infra0={Second},infra0={Own}",
            Database = host.Summary with { Members = new([new("7", "infra0") { PeerUrls = [Second, Own] }], []) },
        });

        Assert.Empty(PeersOf(facts));
    }

    [Fact]
    public void A_peer_with_an_invalid_URL_in_a_configuration_must_be_declared_lost()
    {
        StatusFacts facts = ModelFacts.Of(new([Down]), host => host with
        {
            KubeadmConfig = $"initial-cluster: infra1=https://{Peer}:99999",
            Database = host.Summary with { Members = null },
        });

        Assert.Equal(($"https://{Peer}:99999", false), PeerOf(facts));
    }

    // etcd accepts such URLs, and a member with one can be healthy.
    [Theory]
    [InlineData("https://a..b:2380,https://10.0.0.7:2380", "", $"{Peer},https://a..b:2380")]
    [InlineData("https://localhost:2380,https://10.0.0.7:2380", "", Peer)]
    [InlineData("https://x@10.0.0.7:2380", "https://10.0.0.7:2379", $"{Peer},https://x@10.0.0.7:2380")]
    [InlineData("https://10.0.0.7:99999", "https://10.0.0.7:99999", "https://10.0.0.7:99999")]
    [InlineData("https://bücher.test:2380", "", "https://b?cher.test:2380")]
    [InlineData("https://10.0.0.7:99999,https://localhost:2380", "https://10.0.0.7:2379", $"{Peer},https://10.0.0.7:99999")]
    [InlineData("https://localhost:2380,https://10.0.0.7:99999", "", "https://10.0.0.7:99999")]
    [InlineData("https://10.0.0.7:99999", "https://10.0.0.6:2379", "https://10.0.0.7:99999")]
    [InlineData("https://10.0.0.7:99999", "https://10.0.0.9:2379", "10.0.0.9,https://10.0.0.7:99999")]
    [InlineData("https://10.0.0.6:2390,https://10.0.0.7:99999", "https://10.0.0.7:2379", $"{Peer},https://10.0.0.7:99999")]
    [InlineData("x. Run $(id)", "", "x.?Run???id?")]
    public void An_invalid_peer_URL_must_be_declared_lost_whatever_its_other_URLs_are(string peerUrls, string clientUrl, string named)
    {
        StatusFacts facts = Facts(new(Role.Voter, Data.Empty, Pod.Exited));
        SavedSnapshot saved = facts.Snapshots[0];
        EtcdSnapshotMember other = new("2", "other") { PeerUrls = peerUrls.Split(','), ClientUrls = [clientUrl] };
        facts = facts with { Snapshots = [new(saved.Content with { Members = [saved.Content.Members[0], other] }, saved.Backup)] };

        EtcdAction restore = Assert.Single(ClusterStatus.Of(facts).NextSteps);

        string[] expected = named.Split(',');
        Assert.Equal(expected.Select(address => (address, false)), PeersOf(facts));
        string arguments = string.Join(", ", expected.Select(CommandText.Argument));
        Assert.EndsWith($"-LostMember {arguments}", restore.Command, StringComparison.Ordinal);
    }

    // A copied manifest gives a peer the name and the client URL of a member of the topology.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_its_ID_shows_that_a_member_with_an_invalid_peer_URL_is_in_the_topology(bool hasIdOfHost)
    {
        StatusFacts facts = Facts(Down);
        string id = hasIdOfHost ? facts.Hosts[0].MemberId! : "9";
        EtcdSnapshotMember entry = new(id, "infra0") { PeerUrls = ["https://10.0.0.7:99999"], ClientUrls = ["https://10.0.0.6:2379"] };
        EtcdSnapshot snapshot = facts.Snapshots[0].Content with { Members = [entry] };
        facts = facts with { Snapshots = [new(snapshot, facts.Snapshots[0].Backup)] };

        Assert.Equal(("https://10.0.0.7:99999", hasIdOfHost), PeerOf(facts));
    }

    [Fact]
    public void A_drill_a_loopback_url_and_the_snapshot_of_another_cluster_have_no_old_peers()
    {
        StatusFacts facts = Facts(Down);
        EtcdSnapshot snapshot = facts.Snapshots[0].Content;
        EtcdSnapshot local = snapshot with { Members = [MemberAt("2", "http://localhost:2380")] };
        EtcdSnapshot foreign = snapshot with { ClusterUid = ModelFacts.OtherUid, Members = [snapshot.Members[1]] };

        Assert.Empty(OldPeers.Of(facts, Restore(facts) with { IsCopy = true }, facts.Staged.Topology));
        Assert.Empty(OldPeers.Of(facts with { Snapshots = [new(local)] }, Restore(facts), facts.Staged.Topology));
        Assert.Empty(OldPeers.Of(facts with { Snapshots = [new(foreign)] }, Restore(facts), facts.Staged.Topology));
    }

    [Fact]
    public void A_host_of_the_staged_topology_must_answer_unless_the_keys_show_that_no_data_is_lost()
    {
        StatusFacts facts = ModelFacts.Of(new([ModelHost.Healthy, ModelHost.Healthy, ModelHost.Healthy]));
        EtcdTopology staged = facts.Topology with { Members = [.. facts.Topology.Members, new("infra9", "10.0.0.99")] };

        Assert.True(OldPeers.Of(facts, Restore(facts), staged).Single().MayBeSilent);
        Assert.False(OldPeers.Of(facts with { UidKeys = new Failed("no answer") }, Restore(facts), staged).Single().MayBeSilent);
    }

    private static EtcdSnapshotMember MemberAt(string id, string url) => new(id, "other") { PeerUrls = [url] };

    private static RestoreRequest Restore(StatusFacts facts)
        => new(facts.Topology.Members) { SnapshotPath = facts.Snapshots[0].Content.Path };

    private static (string Host, bool MayBeSilent) PeerOf(StatusFacts facts) => PeersOf(facts).Single();

    private static IEnumerable<(string Host, bool MayBeSilent)> PeersOf(StatusFacts facts)
        => OldPeers.Of(facts, Restore(facts), facts.Staged.Topology).Select(peer => (peer.Address, peer.MayBeSilent));

    private static StatusFacts Facts(ModelHost host, Func<ExaminedHost, ExaminedHost>? change = null)
    {
        StatusFacts facts = ModelFacts.Of(new([host]), change);
        SavedSnapshot saved = facts.Snapshots[0];
        EtcdSnapshot content = saved.Content with { Members = [.. saved.Content.Members, MemberAt("2", $"https://{Peer}:2380")] };
        return facts with { Snapshots = [new(content, saved.Backup)] };
    }
}
