using System.Globalization;
using System.Text.Json;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Tests.Configuration.Topology;

public sealed class IdsAndUrlsTests
{
    [Theory]
    [InlineData("etcd-3.4.23")]
    [InlineData("etcd-3.5.30")]
    public void Computed_member_and_cluster_IDs_match_those_of_a_real_cluster(string golden)
    {
        string json = Golden.Text($"{golden}/member-list-json.txt").Split('\n')[0];
        using var list = JsonDocument.Parse(json);
        JsonElement[] members = [.. list.RootElement.GetProperty("members").EnumerateArray()];
        EtcdTopology topology = Samples.Guide() with
        {
            Members = [.. members.Select(m => new EtcdMember(
                m.GetProperty("name").GetString()!,
                new Uri(m.GetProperty("peerURLs")[0].GetString()!).Host))],
        };

        Assert.Equal(members.Select(m => m.GetProperty("ID").GetUInt64()), topology.Members.Select(m => EtcdIds.MemberId(topology, m)));
        Assert.Equal(list.RootElement.GetProperty("header").GetProperty("cluster_id").GetUInt64(), EtcdIds.ClusterId(topology));
    }

    [Fact]
    public void The_cluster_ID_depends_on_the_token_but_not_on_the_member_order()
    {
        EtcdTopology guide = Samples.Guide();

        Assert.NotEqual(EtcdIds.ClusterId(guide), EtcdIds.ClusterId(guide with { InitialClusterToken = "etcd-cluster-1" }));
        Assert.Equal(EtcdIds.ClusterId(guide), EtcdIds.ClusterId(guide with { InitialClusterToken = EtcdIds.DefaultToken }));
        Assert.Equal(EtcdIds.ClusterId(guide), EtcdIds.ClusterId(guide with { Members = [.. guide.Members.Reverse()] }));
    }

    [Theory]
    [InlineData("https://10.0.0.6:65535")]
    [InlineData("https://[fd00::6]:2379")]
    [InlineData("https://Etcd_0.example.:2379")]
    [InlineData("https://_etcd.example:2379")]
    [InlineData("http://127.0.0.1:0")]
    public void A_URL_with_an_address_or_a_name_and_a_port_is_parsed(string url) => Assert.Equal(url, $"{MemberUrl.Parse(url)}");

    [Theory]
    [InlineData("https://10.0.0.6:65536")]
    [InlineData("https://10.0.0.6")]
    [InlineData("https://a..b:2379")]
    [InlineData("https://a b:2379")]
    [InlineData("https://a@10.0.0.6:2379")]
    [InlineData("https://10.0.0.6#a:2379")]
    [InlineData("https://$(POD_IP):2379")]
    [InlineData("https://a\u200db:2379")]
    [InlineData("https://[:::]:2379")]
    public void A_URL_that_cannot_be_dialed_is_not_parsed(string url) => Assert.Null(MemberUrl.Parse(url));

    [Fact]
    public void The_longest_DNS_name_of_a_member_can_be_dialed_and_a_longer_one_is_not_parsed()
    {
        string name = new('a', DnsNames.MaxLength);
        string longer = string.Join('.', Enumerable.Repeat(name[..50], 5));

        Assert.Equal(name, new Uri($"{MemberUrl.Parse($"https://{name}:2379")}").IdnHost);
        Assert.Null(MemberUrl.Parse($"https://{longer}:2379"));
    }

    [Fact]
    public void A_member_port_overrides_the_topology_port_in_URLs()
    {
        EtcdTopology topology = Samples.GuideOnIPv6() with { ClientPort = 12379 };
        EtcdMember member = topology.Members[0] with { PeerPort = 12380 };

        Assert.Equal("https://[fd00:10::6]:12379", member.ClientUrl(topology));
        Assert.Equal("https://[fd00:10::6]:12380", member.PeerUrl(topology));
        Assert.Equal("http://[::1]:2381", member.MetricsUrl(topology));
        Assert.Equal(
            "http://0.0.0.0:9",
            member.MetricsUrl(topology with { ExtraArgs = [new("listen-metrics-urls", "http://0.0.0.0:9,http://[::]:9")] }));
    }

    [Theory]
    [InlineData("1.31.0", "registry.k8s.io/etcd:3.5.15-0")]
    [InlineData("v1.31.14", "registry.k8s.io/etcd:3.5.24-0")]
    [InlineData("v1.32.13", "registry.k8s.io/etcd:3.5.24-0")]
    [InlineData("v1.33.13", "registry.k8s.io/etcd:3.5.24-0")]
    [InlineData("v1.34.9", "registry.k8s.io/etcd:3.6.5-0")]
    [InlineData("v1.35.6", "registry.k8s.io/etcd:3.6.6-0")]
    [InlineData("v1.36.3", "registry.k8s.io/etcd:3.6.8-0")]
    public void The_default_image_matches_kubeadm_for_each_version(string version, string image) =>
        Assert.Equal(image, EtcdImage.For(Samples.Guide(version)));

    [Theory]
    [InlineData("1.31.14")]
    [InlineData("1.36.3")]
    public void The_default_image_is_in_the_kubeadm_image_list(string version) =>
        Assert.Contains(EtcdImage.For(Samples.Guide(version)), Golden.Text($"kubeadm-{version}/images-list.txt").Split('\n'));

    [Theory]
    [InlineData("fd00:0:0:0:0:0:0:0", "fd00::")]
    [InlineData("::5efe:10.0.0.6", "::5efe:a00:6")]
    [InlineData("1:0:0:2:0:0:0:3", "1:0:0:2::3")]
    [InlineData("1:0:2:3:4:5:6:7", "1:0:2:3:4:5:6:7")]
    [InlineData("10.0.0.6", "10.0.0.6")]
    public void Addresses_are_formatted_as_Go_formats_them(string text, string canonical) =>
        Assert.Equal(canonical, IpLiteral.Canonical(text));

    [Fact]
    public void A_token_is_made_of_128_random_bits()
    {
        string token = InitialClusterToken.New(length => [.. Enumerable.Range(0, length).Select(i => (byte)(i + 240))]);

        Assert.Equal("etcd-cluster-f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff", token);
        Assert.Empty(TopologyRules.Validate(Samples.Guide() with { InitialClusterToken = token }).Warnings);
    }

    [Fact]
    public void SANs_list_the_address_then_member_SANs_then_topology_SANs_without_duplicates()
    {
        EtcdTopology topology =
            Samples.Guide() with { ServerCertSans = ["etcd.example.com", "10.0.0.6"], PeerCertSans = ["p.example.com"] };
        EtcdMember member = topology.Members[0] with { ServerCertSans = ["infra0.example.com"] };

        Assert.Equal(["10.0.0.6", "infra0.example.com", "etcd.example.com"], CertificateSans.Server(topology, member));
        Assert.Equal(["10.0.0.6", "p.example.com"], CertificateSans.Peer(topology, member));
    }

    [Theory]
    [InlineData("v1.36.3", 1, 36, 3)]
    [InlineData("1.31.0", 1, 31, 0)]
    public void A_version_is_read_with_and_without_v(string text, int major, int minor, int patch)
    {
        var version = KubernetesVersion.Parse(text);

        Assert.Equal(new KubernetesVersion(major, minor, patch), version);
        Assert.Equal(string.Create(CultureInfo.InvariantCulture, $"v{major}.{minor}.{patch}"), version.ToString());
        Assert.True(version.IsSince(minor, patch) && version.IsSince(minor - 1, patch + 1));
        Assert.False(version.IsSince(minor, patch + 7) || version.IsSince(minor + 1));
    }
}
