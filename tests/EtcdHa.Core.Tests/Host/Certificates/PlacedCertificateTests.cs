using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests.Host.Certificates;

public sealed class PlacedCertificateTests
{
    private static readonly PemWithKey Ca = Make.Ca();
    private static readonly PlacedCertificate CaFile = new(Ca.Pem, Make.Now);
    private static readonly DateTimeOffset Now = Make.Now.AddDays(30);

    // Before Kubernetes 1.31, a certificate has the notBefore of its CA.
    [Theory]
    [InlineData("v1.30.14", "v1.30.14")]
    [InlineData("v1.31.14", "v1.31.14")]
    [InlineData("v1.31.14", "v1.30.14")]
    public void A_certificate_on_a_host_supersedes_the_staged_one_only_if_it_was_issued_later(string onHost, string staged)
    {
        EtcdTopology topology = Make.Topology() with { KubernetesVersion = staged };

        Assert.True(Issue(onHost, day: 20).Supersedes(Issue(staged, day: 10), CaFile, topology, Now));
        Assert.False(Issue(onHost, day: 10).Supersedes(Issue(staged, day: 20), CaFile, topology, Now));
    }

    [Fact]
    public void A_copied_folder_whose_certificates_are_as_old_as_the_CA_is_superseded_after_the_validity_was_shortened()
    {
        EtcdTopology topology = Make.Topology() with { CertificateValidityPeriod = TimeSpan.FromDays(90) };
        PlacedCertificate copied = Issue(topology.KubernetesVersion, day: 0) with { WrittenAt = Now };

        Assert.True(Issue(topology.KubernetesVersion, day: 20).Supersedes(copied, CaFile, topology, Now));
    }

    private static PlacedCertificate Issue(string kubernetesVersion, int day)
    {
        using IssuingCa issuer = Make.Issuer(Ca);
        using PemWithKey leaf = CertificateFactory.CreateLeaf(
            Make.Profile(KubeadmCertificates.ApiServerClientName), issuer, EtcdKeyAlgorithm.EcdsaP256, Make.Now.AddDays(day), Make.Year,
            KubeadmCertificateRules.Of(KubernetesVersion.Parse(kubernetesVersion)));
        return new(leaf.Pem, Make.Now.AddDays(day));
    }
}
