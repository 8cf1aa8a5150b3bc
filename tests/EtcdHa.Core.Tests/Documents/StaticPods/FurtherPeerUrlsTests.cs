using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Documents.StaticPods;

/// <summary>Each member has its address and its name as peer URLs, and the topology has only the address.</summary>
public sealed class FurtherPeerUrlsTests
{
    private const string Advertised = "https://10.0.0.6:2380,https://infra0.example:2380";

    private const string InitialCluster = "infra0=https://10.0.0.6:2380,infra0=https://infra0.example:2380,"
        + "infra1=https://10.0.0.7:2380,infra1=https://infra1.example:2380,infra2=https://10.0.0.8:2380,infra2=https://infra2.example:2380";

    private static readonly EtcdTopology Topology = Samples.Guide() with { ClusterId = "beef" };
    private static readonly EtcdMember Member = Topology.Members[0];
    private static readonly string Generated = EtcdManifest.Write(Topology, Member);

    private static readonly string Found = Generated.Replace(Topology.InitialCluster(), InitialCluster, StringComparison.Ordinal)
        .Replace("advertise-peer-urls=https://10.0.0.6:2380", $"advertise-peer-urls={Advertised}", StringComparison.Ordinal);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_joining_member_gets_all_URLs_of_the_member_list(bool keepsManifest)
    {
        string edited = "# kept\n" + Found;
        MemberTarget target = new(Topology, Member, "", "")
        {
            Kept = keepsManifest ? new(edited, ManifestChange.Identity) : null,
            ListedPeerUrls = [.. Topology.Members.Select(one => new[] { one.PeerUrl(Topology), $"https://{one}.example:2380" })],
        };

        Assert.Equal(keepsManifest ? edited : Found, target.Manifest);
    }

    [Fact]
    public void Further_URLs_are_no_drift_and_survive_the_change_of_another_flag()
    {
        string changed = EtcdManifest.Write(Topology with { ExtraArgs = [new("max-wals", "7")] }, Member);

        IReadOnlyDictionary<string, string> written = EtcdPod.Parse(BootstrapFlags.Keep(Topology, changed, Found))!.Settings;

        Assert.Equal(Found, BootstrapFlags.Keep(Topology, Generated, Found));
        Assert.Equal("", ManifestDrift.Of(EtcdPod.Parse(Found)!, EtcdPod.Parse(Generated)!));
        Assert.Equal(
            ("7", Advertised, InitialCluster), (written["max-wals"], written["initial-advertise-peer-urls"], written["initial-cluster"]));
    }

    [Fact]
    public void A_listed_text_that_is_no_URL_stays_out_of_the_manifest()
        => Assert.Equal(Generated, FurtherPeerUrls.Add(Generated, [[Member.PeerUrl(Topology), "x\n    - --force-new-cluster"]]));
}
