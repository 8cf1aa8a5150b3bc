using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Tests.Configuration.Topology;

/// <summary>
/// Members that peers and clients reach by a DNS name. etcd accepts names in advertised URLs, but needs addresses in listen URLs.
/// </summary>
public sealed class DnsMemberTests
{
    private static readonly EtcdTopology Named = TopologyRules.Validate(Samples.Guide() with
    {
        Members = [.. Samples.Guide().Members.Select(m => m with { DnsName = m.Name + ".example.com" })],
    }).Topology;

    [Fact]
    public void A_member_advertises_its_DNS_name_and_listens_on_its_address()
    {
        string manifest = EtcdManifest.Write(Named, Named.Members[1]);

        Assert.Contains("--listen-client-urls=https://10.0.0.7:2379\n", manifest, StringComparison.Ordinal);
        Assert.Contains("--listen-peer-urls=https://10.0.0.7:2380\n", manifest, StringComparison.Ordinal);
        Assert.Contains("--advertise-client-urls=https://infra1.example.com:2379\n", manifest, StringComparison.Ordinal);
        Assert.Contains("--initial-advertise-peer-urls=https://infra1.example.com:2380\n", manifest, StringComparison.Ordinal);
        Assert.Contains(
            "--initial-cluster=infra0=https://infra0.example.com:2380,infra1=https://infra1.example.com:2380,"
            + "infra2=https://infra2.example.com:2380\n",
            manifest,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(KubeadmCertificates.ServerName)]
    [InlineData(KubeadmCertificates.PeerName)]
    public void The_certificates_carry_the_name_and_the_address(string certificate)
    {
        CertificateProfile leaf = KubeadmCertificates.LeafOf(Named, Named.Members[1], certificate);

        Assert.Contains("infra1.example.com", leaf.DnsNames);
        Assert.Contains("10.0.0.7", leaf.IPAddresses.Select(a => a.ToString()));
    }

    [Fact]
    public void The_member_ID_is_computed_from_the_URL_with_the_DNS_name() =>
        Assert.Equal(
            EtcdIds.MemberId(["https://infra1.example.com:2380"], Named.InitialClusterToken), EtcdIds.MemberId(Named, Named.Members[1]));

    [Theory]
    [InlineData("v1.36.3")]
    [InlineData("v1.30.14")]
    [InlineData("v1.20.2")]
    public void DNS_names_survive_a_round_trip_through_kubeadm_configurations_and_the_topology_file(string version)
    {
        EtcdTopology topology = TopologyRules.Validate(Named with { KubernetesVersion = version, KubeadmApiVersion = null }).Topology;

        EtcdTopology imported = KubeadmConfigImport.Read(
            [.. topology.Members.Select(m => new KubeadmConfigText(m.Name, KubeadmConfigWriter.Write(topology, m)))]).Topology;

        Assert.Equal(
            topology.Members.Select(m => (m.ToString(), m.Address, m.DnsName)),
            imported.Members.Select(m => (m.ToString(), m.Address, m.DnsName)));
        Assert.All(imported.Members, m => Assert.Empty(m.ServerCertSans));
        Assert.All(topology.Members, m => Assert.Equal(
            EtcdManifest.Write(topology, m), EtcdManifest.Write(imported, imported.Members.First(i => i.Name == m.Name))));
        EtcdTopology read = TopologyFile.Read(TopologyFile.Write(topology), "etcd.yaml");
        Assert.Equal(topology.Members.Select(m => m.DnsName), read.Members.Select(m => m.DnsName));
    }

    [Fact]
    public void A_member_with_a_DNS_name_but_no_known_address_is_refused()
    {
        var error = Assert.Throws<EtcdTopologyException>(() =>
            KubeadmConfigImport.Read([new KubeadmConfigText("infra0", KubeadmConfigWriter.Write(Named, Named.Members[0]))]));

        Assert.Equal("KubeadmConfigMemberAddressUnknown", error.ErrorId);
        Assert.Contains("infra1", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Infra0.example.com")]
    [InlineData("10.0.0.9")]
    [InlineData("localhost")]
    [InlineData("infra_0.example.com")]
    [InlineData("")]
    public void An_invalid_DNS_name_is_refused(string name) =>
        Assert.Equal("MemberDnsNameInvalid", Assert.Throws<EtcdTopologyException>(() =>
            TopologyRules.ValidateMember(new EtcdMember("infra0", "10.0.0.6") { DnsName = name })).ErrorId);

    [Fact]
    public void Two_members_cannot_share_a_DNS_name() =>
        Assert.Equal("MemberDnsNameDuplicate", Assert.Throws<EtcdTopologyException>(() => TopologyRules.Validate(Named with
        {
            Members = [.. Named.Members.Select(m => m with { DnsName = "etcd.example.com" })],
        })).ErrorId);
}
