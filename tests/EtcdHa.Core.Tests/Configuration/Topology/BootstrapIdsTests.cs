using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Configuration.Topology;

public sealed class BootstrapIdsTests
{
    private static readonly EtcdTopology Cluster = Make.Topology() with { InitialClusterToken = "this-build" };
    private static readonly string BootstrapId = EtcdIds.Hex(EtcdIds.ClusterId(Cluster));

    [Fact]
    public void A_matching_cluster_ID_is_accepted_regardless_of_the_member_IDs() =>
        // A member that was added by `member add` under the same name and address has an ID with a timestamp in its hash.
        Assert.Equal(["", "", ""], Explain(Cluster, BootstrapId, BootstrapId, null));

    [Fact]
    public void A_grown_cluster_is_accepted_with_the_ID_of_its_original_members()
    {
        EtcdTopology grown =
            Cluster with { Members = [.. Cluster.Members, new EtcdMember("infra3", "10.0.0.9"), new EtcdMember("infra4", "10.0.0.10")] };

        Assert.NotEqual(BootstrapId, EtcdIds.Hex(EtcdIds.ClusterId(grown)));
        Assert.All(Explain(grown, BootstrapId, BootstrapId, BootstrapId, BootstrapId, BootstrapId), text => Assert.Empty(text));
    }

    [Fact]
    public void Only_the_member_with_the_data_of_another_cluster_is_reported()
    {
        IReadOnlyList<string> texts = Explain(Cluster, BootstrapId, "b820765565247b8f", BootstrapId);

        Assert.Equal(("", ""), (texts[0], texts[2]));
        Wording.Approve(texts[1]);
    }

    [Fact]
    public void A_member_of_another_cluster_is_also_detected_after_the_cluster_has_grown()
    {
        EtcdTopology grown = Cluster with { Members = [.. Cluster.Members, new EtcdMember("infra3", "10.0.0.9")] };

        IReadOnlyList<string> texts = Explain(grown, BootstrapId, BootstrapId, BootstrapId, "a");

        Assert.Equal(["", "", ""], texts.Take(3));
        Wording.Approve(texts[3]);
    }

    [Fact]
    public void Several_foreign_clusters_are_reported_without_advice_to_discard_data()
    {
        IReadOnlyList<string> texts = Explain(Cluster, "a", "a", "b");

        Wording.Approve(texts);
        Wording.Approve(texts[2]);
    }

    [Fact]
    public void A_cluster_bootstrapped_from_other_members_is_reported_with_both_possible_reasons()
    {
        IReadOnlyList<string> texts = Explain(Cluster, "a", null, "a");

        Wording.Approve(texts[0]);
        Assert.Equal("", texts[1]);
    }

    [Theory]
    [InlineData("this-build", true)]
    [InlineData(null, false)]
    [InlineData("etcd-cluster", false)]
    public void A_shrunk_cluster_is_recognized_by_its_member_IDs_only_if_it_has_a_custom_token(string? token, bool isRecognized)
    {
        EtcdTopology five = Cluster with
        {
            InitialClusterToken = token,
            Members = [.. Cluster.Members, new EtcdMember("infra3", "10.0.0.9"), new EtcdMember("infra4", "10.0.0.10")],
        };
        EtcdTopology three = five with { Members = Cluster.Members };
        RunningIds[] answers =
            [.. three.Members.Select(m => new RunningIds(m, EtcdIds.Hex(EtcdIds.ClusterId(five)), EtcdIds.Hex(EtcdIds.MemberId(five, m))))];

        Assert.All(BootstrapIds.Explain(three, answers), text => Assert.Equal(isRecognized, text.Length == 0));
    }

    [Fact]
    public void IDs_are_not_compared_before_the_token_is_generated() =>
        Assert.All(
            Explain(Cluster with { InitialClusterToken = null, InitialClusterTokenGenerated = true }, "a", "b", "c"),
            text => Assert.Empty(text));

    [Fact]
    public void Members_that_did_not_respond_are_not_reported()
        => Assert.All(Explain(Cluster, null, null, null), text => Assert.Empty(text));

    [Fact]
    public void Computed_IDs_match_those_of_a_real_cluster()
    {
        // golden: etcd-3.4.23/member-list-simple.txt and endpoint-status-json.txt
        var topology = new EtcdTopology
        {
            KubernetesVersion = "v1.33.13",
            Members = [new EtcdMember("infra0", "127.0.0.2"), new EtcdMember("infra1", "127.0.0.3"), new EtcdMember("infra2", "127.0.0.4")],
        };

        IReadOnlyList<EtcdMemberIdentity> rows = MemberIdentities.Of(topology, "/staging");

        string golden = Golden.Text("etcd-3.4.23/member-list-simple.txt");
        Assert.All(rows, row => Assert.Contains(
            $"{row.MemberId}, started, {row.Member}, {row.PeerUrl}, {row.ClientUrl}, false", golden, StringComparison.Ordinal));
        Assert.Equal(
            "13267734611374668687",
            ulong.Parse(Assert.Single(rows.Select(r => r.ClusterId).Distinct())!, NumberStyles.HexNumber, null)
                .ToString(CultureInfo.InvariantCulture));
        Assert.All(rows, row => Assert.Equal("http://127.0.0.1:2381", row.MetricsUrl));
        Assert.All(
            MemberIdentities.Of(topology with { InitialClusterTokenGenerated = true }, null),
            row => Assert.Null(row.MemberId ?? row.ClusterId));
    }

    private static IReadOnlyList<string> Explain(EtcdTopology topology, params string?[] clusterIds) =>
        BootstrapIds.Explain(
            topology, [.. topology.Members.Zip(clusterIds, (member, id) => new RunningIds(member, id, id is null ? null : "1"))]);
}
