using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Configuration.Topology;

public sealed class TopologyEditsTests
{
    private static readonly EtcdTopology Desired = Make.Topology(members: [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7")]);

    [Fact]
    public void Added_SANs_go_once_into_the_server_and_peer_SANs_of_the_selected_members()
    {
        EtcdTopology more =
            Desired.WithSans([Desired.Members[1]], ["etcd.example.com", "10.9.0.7"]).WithSans([Desired.Members[1]], ["10.9.0.7"]);

        Assert.Equal(Desired.Members[0], more.Members[0]);
        Assert.Equal(["etcd.example.com", "10.9.0.7"], more.Members[1].ServerCertSans);
        Assert.Equal(["etcd.example.com", "10.9.0.7"], more.Members[1].PeerCertSans);
        Assert.Equal("SanInvalid", Assert.Throws<EtcdTopologyException>(() => Desired.WithSans(Desired.Members, ["a b"])).ErrorId);
    }

    [Theory]
    [InlineData("fd00::1", "host: fd00::1:5", false)]
    [InlineData("fd00::1", "host: fd00::15", false)]
    [InlineData("fd00::1", "host: fd00::1", true)]
    [InlineData("fd00::1", "fd00::1: infra0", true)]
    [InlineData("fd00::1", "https://[fd00::1]:2379", true)]
    [InlineData("10.0.0.6", "https://10.0.0.6:2379", true)]
    [InlineData("10.0.0.6", "https://10.0.0.60:2379", false)]
    public void An_address_is_not_found_inside_a_longer_address(string address, string text, bool isFound)
        => Assert.Equal(isFound, new EtcdMember("infra0", address).IsMentionedIn(text));

    [Theory]
    [InlineData("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", EtcdKeyAlgorithm.EcdsaP256, false)]
    [InlineData("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", EtcdKeyAlgorithm.EcdsaP256, true)]
    [InlineData("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", EtcdKeyAlgorithm.Rsa3072, true)]
    [InlineData("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", EtcdKeyAlgorithm.Rsa3072, false)]
    public void A_key_algorithm_without_a_matching_cipher_suite_is_refused(string suites, EtcdKeyAlgorithm algorithm, bool isAllowed)
    {
        EtcdTopology limited = Desired with { ExtraArgs = [new("cipher-suites", suites)] };
        if (isAllowed)
        {
            Assert.Equal(algorithm, limited.WithKeyAlgorithm(algorithm).EncryptionAlgorithm);
        }
        else
        {
            Assert.Equal(
                "CipherSuitesIncompatible", Assert.Throws<EtcdTopologyException>(() => limited.WithKeyAlgorithm(algorithm)).ErrorId);
        }
    }
}
