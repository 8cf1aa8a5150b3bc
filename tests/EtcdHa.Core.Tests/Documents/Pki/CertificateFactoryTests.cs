using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

public class CertificateFactoryTests
{
    [Fact]
    public void An_ECDSA_key_file_has_the_same_size_as_that_of_kubeadm()
    {
        // The size comes from stat.txt in the golden files.
        using PemWithKey ca = Make.Ca(EtcdKeyAlgorithm.EcdsaP256);
        Assert.Equal(227, ca.KeyPem.Length);
    }

    [Fact]
    public void An_RSA_key_file_is_a_PKCS1_PEM_file_like_that_of_kubeadm()
    {
        // The size varies with the leading zeros of the key's integers, so the test checks the format instead.
        using PemWithKey ca = Make.Ca(EtcdKeyAlgorithm.Rsa2048);
        using var key = RSA.Create();
        key.ImportFromPem(Make.KeyText(ca));

        Assert.Equal(2048, key.KeySize);
        Assert.Equal(key.ExportRSAPrivateKeyPem() + "\n", Make.KeyText(ca));
    }

    [Fact]
    public void A_certificate_file_has_the_same_size_and_PEM_layout_as_that_of_kubeadm()
    {
        using PemWithKey ca = Make.Ca(EtcdKeyAlgorithm.Rsa2048);
        Assert.InRange(ca.Pem.Length, 1094 - 4, 1094);
        Assert.EndsWith("\n-----END CERTIFICATE-----\n", ca.Pem, StringComparison.Ordinal);
        Assert.DoesNotContain('\r', ca.Pem);
        Assert.All(ca.Pem.Split('\n')[1..^3], line => Assert.Equal(64, line.Length));
    }

    [Theory]
    [InlineData("v1.37.4", EtcdKeyAlgorithm.EcdsaP256, true)]
    [InlineData("v1.38.0", EtcdKeyAlgorithm.EcdsaP256, false)]
    [InlineData("v1.38.0", EtcdKeyAlgorithm.Rsa2048, true)]
    public void Since_Kubernetes_1_38_only_RSA_certificates_allow_key_encipherment(string version, EtcdKeyAlgorithm algorithm, bool allows)
    {
        var rules = KubeadmCertificateRules.Of(Make.Topology() with { KubernetesVersion = version });
        using PemWithKey ca = CertificateFactory.CreateCa(algorithm, Make.Now, Make.TenYears, rules);
        using IssuingCa issuer = Make.Issuer(ca);
        using PemWithKey leaf =
            CertificateFactory.CreateLeaf(Make.Profile(KubeadmCertificates.ServerName), issuer, algorithm, Make.Now, Make.Year, rules);

        X509KeyUsageFlags usage = X509KeyUsageFlags.DigitalSignature | (allows ? X509KeyUsageFlags.KeyEncipherment : 0);
        Assert.Equal(usage, CertificateDocument.TryRead(leaf.Pem, out _)!.Extensions.KeyUsages);
        Assert.Equal(usage | X509KeyUsageFlags.KeyCertSign, CertificateDocument.TryRead(ca.Pem, out _)!.Extensions.KeyUsages);
    }

    [Theory]
    [InlineData(nameof(SubjectKeyIdentifierHash.Sha1))]
    [InlineData(nameof(SubjectKeyIdentifierHash.TruncatedSha256))]
    public void The_CA_key_identifier_uses_the_requested_hash_and_is_repeated_in_the_leaf(string rule)
    {
        SubjectKeyIdentifierHash hash = Enum.Parse<SubjectKeyIdentifierHash>(rule);
        using PemWithKey ca = CertificateFactory.CreateCa(
            EtcdKeyAlgorithm.EcdsaP256, Make.Now, Make.TenYears, KubeadmCertificateRules.Newest with { SubjectKeyIdentifier = hash });
        using PemWithKey leaf = Make.Leaf(ca, Make.Profile(KubeadmCertificates.ServerName));
        using X509Certificate2 caCertificate = X509CertificateLoader.LoadCertificate(Pem.Certificates(ca.Pem).Single());
        using X509Certificate2 server = X509CertificateLoader.LoadCertificate(Pem.Certificates(leaf.Pem).Single());
        byte[] expected = GoldenCertificateTests.IdentifierByNet(caCertificate, hash)!;

        Assert.Equal(
            expected, caCertificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Single().SubjectKeyIdentifierBytes.ToArray());
        Assert.Equal(expected, server.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Single().KeyIdentifier!.Value.ToArray());
    }

    [Fact]
    public void Validity_starts_five_minutes_early_and_is_truncated_to_seconds()
    {
        using PemWithKey ca = Make.Ca();
        CertificateDocument certificate = CertificateDocument.TryRead(ca.Pem, out _)!;

        Assert.Equal(new DateTimeOffset(2026, 11, 23, 5, 14, 51, TimeSpan.Zero), certificate.NotBefore);
        Assert.Equal(new DateTimeOffset(2036, 11, 20, 5, 19, 51, TimeSpan.Zero), certificate.NotAfter);
    }

    [Fact]
    public void Times_from_2050_on_are_GeneralizedTime()
    {
        using PemWithKey ca = CertificateFactory.CreateCa(EtcdKeyAlgorithm.EcdsaP256, Make.Now, TimeSpan.FromDays(365 * 30));
        AsnReader validity = Content(ca.Pem);

        Assert.Equal(Asn1Tag.UtcTime, validity.PeekTag());
        validity.ReadUtcTime();
        Assert.Equal(2056, validity.ReadGeneralizedTime().Year);
    }

    // One key of this size can take ten seconds to generate.
    [Soak]
    [Fact]
    public void An_RSA_4096_CA_issues_a_valid_chain() => An_ECDSA_P384_or_RSA_3072_CA_issues_a_valid_chain(EtcdKeyAlgorithm.Rsa4096);

    [Theory]
    [InlineData(EtcdKeyAlgorithm.EcdsaP384)]
    [InlineData(EtcdKeyAlgorithm.Rsa3072)]
    public void An_ECDSA_P384_or_RSA_3072_CA_issues_a_valid_chain(EtcdKeyAlgorithm algorithm)
    {
        using PemWithKey ca = CertificateFactory.CreateCa(algorithm, Make.Now, Make.TenYears, newKey: _ => Make.SharedKey(algorithm, 0));
        using IssuingCa issuer = Make.Issuer(ca);
        CertificateProfile profile = Make.Profile(KubeadmCertificates.PeerName);
        using PemWithKey leaf = CertificateFactory.CreateLeaf(
            profile, issuer, algorithm == EtcdKeyAlgorithm.EcdsaP384 ? algorithm : EtcdKeyAlgorithm.EcdsaP256, Make.Now, Make.Year);

        Assert.Equal(algorithm, CertificateDocument.TryRead(ca.Pem, out _)!.KeyAlgorithm);
        Assert.Empty(CertificateChecks.CheckCa(ca.Pem, Make.Key(ca), Make.Now));
        Assert.Empty(CertificateChecks.CheckLeaf(leaf.Pem, Make.Key(leaf), ca.Pem, profile, null, Make.Now));
    }

    [Fact]
    public void Two_certificates_never_share_a_serial_number_or_a_key()
    {
        using PemWithKey ca = Make.Ca();
        using PemWithKey one = Make.Leaf(ca, Make.Profile(KubeadmCertificates.PeerName));
        using PemWithKey other = Make.Leaf(ca, Make.Profile(KubeadmCertificates.PeerName));

        Assert.NotEqual(
            CertificateDocument.TryRead(one.Pem, out _)!.SerialNumber, CertificateDocument.TryRead(other.Pem, out _)!.SerialNumber);
        Assert.NotEqual(Make.KeyText(one), Make.KeyText(other));
    }

    [Fact]
    public void A_member_with_the_name_of_the_CA_gets_no_authority_key_identifier_as_in_Go()
    {
        using PemWithKey ca = Make.Ca();
        using PemWithKey leaf = Make.Leaf(ca, Make.Profile(KubeadmCertificates.PeerName, new EtcdMember("etcd-ca", "10.0.0.6")));
        using X509Certificate2 peer = X509CertificateLoader.LoadCertificate(Pem.Certificates(leaf.Pem).Single());

        Assert.Empty(peer.Extensions.OfType<X509AuthorityKeyIdentifierExtension>());
    }

    [Fact]
    public void Disposing_a_new_certificate_zeroes_its_key()
    {
        PemWithKey ca = Make.Ca();
        ReadOnlyMemory<byte> key = ca.KeyPem;
        ca.Dispose();

        Assert.All(key.ToArray(), b => Assert.Equal(0, b));
    }

    // Returns a reader that is positioned at NotBefore.
    private static AsnReader Content(string pem)
    {
        AsnReader content = new AsnReader(Pem.Certificates(pem).Single(), AsnEncodingRules.DER).ReadSequence().ReadSequence();
        for (int i = 0; i < 4; i++)
        {
            content.ReadEncodedValue();
        }

        return content.ReadSequence();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    public void A_zero_or_negative_validity_is_applied_as_kubeadm_applies_it(int hours)
    {
        using PemWithKey ca = CertificateFactory.CreateCa(EtcdKeyAlgorithm.EcdsaP256, Make.Now, TimeSpan.FromHours(hours));
        using PemWithKey leaf = Make.Leaf(ca, Make.Profile(KubeadmCertificates.ServerName), validity: TimeSpan.FromHours(hours));

        Assert.All([ca, leaf], made => Assert.Equal(
            TimeSpan.FromMinutes(5) + TimeSpan.FromHours(hours),
            CertificateDocument.TryRead(made.Pem, out _) is { } document ? document.NotAfter - document.NotBefore : TimeSpan.MaxValue));
    }
}
