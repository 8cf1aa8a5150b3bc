using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Features.Import;

/// <summary>Which cluster a refresh follows. The stale topology knows the cluster ID a1, the UID "prod" and the CA "ours".</summary>
public sealed class ClusterRecognitionTests
{
    private static readonly Dictionary<string, string> Cas =
        new[] { "ours", "theirs", "rotated" }.ToDictionary(name => name, _ => Make.Ca().Pem);

    // Each host is "member name/cluster ID/CA/recorded UID", or "-" if it is wiped or down.
    [Theory]
    [InlineData("infra0/a1/ours/ b0/b2/theirs/ infra2/a1/ours/", "a1")]
    [InlineData("infra0/a1/ours/ b0/b2/theirs/ b1/b2/theirs/", "a1")]
    [InlineData("infra0/a1/ours/ infra1/b2/theirs/ infra2/b2/theirs/", "a1")]
    [InlineData("infra0/a1/ours/ b0/b2/ours/ b1/b2/ours/", "a1")]
    [InlineData("- infra1/b2/theirs/ infra2/b2/theirs/", null)]
    [InlineData("- b0/b2/theirs/ b1/b2/theirs/", null)]
    [InlineData("- - infra2/b2/theirs/", null)]
    [InlineData("infra0/a1/rotated/prod - -", "a1")]
    [InlineData("infra0/a1/ours/prod infra1/c3/ours/prod infra2/c3/ours/prod", "c3")]
    [InlineData("infra0/c3/ours/prod b0/b2/theirs/ -", "c3")]
    [InlineData("infra0/c3/rotated/prod b0/b2/theirs/ infra2/c3/rotated/prod", "c3")]
    [InlineData("infra0/b2/theirs/other infra1/b2/theirs/other infra2/b2/theirs/other", null)]
    [InlineData("infra0/b2/theirs/ infra1/b2/theirs/ infra2/b2/theirs/", null)]
    [InlineData("infra0/b2/ours/other infra1/b2/ours/other infra2/b2/ours/other", null)]
    [InlineData("infra0/a1/ours/other infra1/a1/ours/other infra2/a1/ours/other", null)]
    public void A_refresh_follows_a_restore_but_never_another_cluster(string hosts, string? expected)
        => Assert.Equal(expected, Identify(hosts, named: null));

    [Theory]
    [InlineData("other", "b2")]
    [InlineData("b2", null)]
    public void A_refresh_follows_another_cluster_only_if_its_UID_is_named(string named, string? expected)
        => Assert.Equal(expected, Identify("infra0/b2/theirs/other - -", named));

    private static string? Identify(string hosts, string? named)
    {
        EtcdTopology stale = Samples.Guide() with { ClusterId = "a1", ClusterUid = "prod" };
        IEnumerable<SurveyedCluster> clusters = hosts.Split(' ').Zip(stale.Members).Where(h => h.First != "-")
            .Select(h => Host(h.Second, h.First.Split('/'))).GroupBy(h => h.ClusterId!)
            .Select(same => new SurveyedCluster(same.Key, same.First().Identity.Uid, [.. same], HasQuorum: false));
        return ClusterRecognition.Identify(stale, ClusterIdentity.Of(stale, new(Cas["ours"], default)), clusters, named)?.Id;
    }

    private static SurveyedHost Host(EtcdMember via, string[] facts) => new(
        via, "host", "", EtcdCommandLine.Read([$"--name={facts[0]}"], [], []))
    {
        Certificates = new Dictionary<string, string> { [KubeadmCertificates.CaName] = Cas[facts[2]] },
        ClusterId = facts[1],
        Records = facts[3].Length == 0 ? [] : [new(new(facts[1]), facts[3], 1)],
    };
}
