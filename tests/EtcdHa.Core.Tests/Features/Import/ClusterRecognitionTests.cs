using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Tests.Spec.Topology;

namespace EtcdHa.Core.Tests.Features.Import;

/// <summary>Which cluster a refresh follows. The stale topology knows cluster a1 and the CA "ours".</summary>
public sealed class ClusterRecognitionTests
{
    // Each host is "member name/cluster ID/CA", "wiped" or "down".
    [Theory]
    [InlineData("infra0/a1/ours b0/b2/theirs infra2/a1/ours", "a1")]
    [InlineData("infra0/a1/ours b0/b2/theirs b1/b2/theirs", "a1")]
    [InlineData("infra0/a1/ours infra1/b2/theirs infra2/b2/theirs", "a1")]
    [InlineData("infra0/a1/ours b0/b2/ours b1/b2/ours", "a1")]
    [InlineData("down infra1/b2/theirs infra2/b2/theirs", null)]
    [InlineData("wiped b0/b2/theirs b1/b2/theirs", null)]
    [InlineData("wiped wiped infra2/b2/theirs", null)]
    [InlineData("wiped down wiped", null)]
    [InlineData("infra0/a1/rotated down wiped", "a1")]
    [InlineData("infra0/a1/ours infra1/c3/ours infra2/c3/ours", "c3")]
    [InlineData("infra0/c3/ours b0/b2/theirs down", "c3")]
    [InlineData("infra0/c3/rotated b0/b2/theirs infra2/c3/rotated", "c3")]
    public void D3_A_refresh_follows_a_restore_but_never_another_cluster(string hosts, string? expected)
    {
        EtcdTopology stale = Samples.Page() with { ClusterId = "a1" };
        SurveyedHost[] answers = [.. hosts.Split(' ').Zip(stale.Members).Where(h => h.First != "down").Select(h => Host(h.Second, h.First.Split('/')))];

        Assert.Equal(expected, ClusterRecognition.Identify(stale, Authority("ours"), answers));
    }

    private static SurveyedHost Host(EtcdMember via, string[] facts) => facts is [var name, var id, var ca]
        ? new(via, Files($"--name={name}"), new Dictionary<string, string> { [KubeadmCertificates.CaName] = Authority(ca) }) { ClusterId = id }
        : new(via, Files(), new Dictionary<string, string>());

    private static ObservedHost Files(params string[] flags) => new("host", "", EtcdCommandLine.Read(flags, [], []), null, null);

    private static string Authority(string name) => Pem.Write(Pem.Certificate, Encoding.ASCII.GetBytes(name));
}
