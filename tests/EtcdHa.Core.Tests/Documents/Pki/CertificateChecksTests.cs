using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

public sealed class CertificateChecksTests : IDisposable
{
    private readonly PemWithKey _ca = Make.Ca();
    private readonly CertificateProfile _server = Make.Profile(KubeadmCertificates.ServerName);

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void A_valid_leaf_has_no_findings()
    {
        using PemWithKey leaf = Make.Leaf(_ca, _server);
        Assert.Empty(Check(leaf.Pem, Make.Key(leaf)));
    }

    [Fact]
    public void The_validity_period_includes_its_bounds()
    {
        using PemWithKey leaf = Make.Leaf(_ca, _server);
        CertificateDocument document = CertificateDocument.TryRead(leaf.Pem, out _)!;

        Assert.Empty(Check(leaf.Pem, Make.Key(leaf), document.NotBefore));
        Assert.Empty(Check(leaf.Pem, Make.Key(leaf), document.NotAfter));
        Wording.Approve(Check(leaf.Pem, Make.Key(leaf), document.NotAfter.AddSeconds(1)));
        Wording.Approve(Check(leaf.Pem, Make.Key(leaf), document.NotBefore.AddSeconds(-1)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("garbage")]
    [InlineData("-----BEGIN TRUSTED CERTIFICATE-----\nAAAA\n-----END TRUSTED CERTIFICATE-----\n")]
    [InlineData("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")]
    [InlineData("-----BEGIN CERTIFICATE-----\n!!!!\n-----END CERTIFICATE-----\n")]
    public void Text_that_is_not_a_certificate_is_reported(string text)
        => Wording.Approve(Check(text, null));

    [Fact]
    public void A_PKCS12_container_is_not_accepted_as_a_certificate()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 ca = Foreign.Ca(key, "CN=etcd-ca");
        Wording.Approve(Check(Pem.Write(Pem.Certificate, ca.Export(X509ContentType.Pkcs12)), null));
    }

    [Fact]
    public void A_certificate_whose_ECDSA_key_names_no_curve_is_damaged()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 ca = Foreign.Ca(key, "CN=etcd-ca");
        string pem = OddCertificate.Of(ca.ExportCertificatePem(), key.ExportECPrivateKeyPem(), "ECDSA without a curve");

        Assert.Null(Assert.Single(CertificateDocument.ReadAll(pem)));
    }

    [Fact]
    public void A_missing_key_a_mismatched_key_and_a_missing_SAN_are_reported()
    {
        using PemWithKey leaf = Make.Leaf(_ca, Make.Profile(KubeadmCertificates.ServerName, new EtcdMember("infra0", "10.0.0.9")));
        using PemWithKey other = Make.Leaf(_ca, _server);

        Wording.Approve(Check(leaf.Pem, null));
        Wording.Approve(Check(leaf.Pem, Make.Key(other)));
    }

    [Fact]
    public void Name_usage_and_algorithm_are_compared()
    {
        using PemWithKey client = Make.Leaf(_ca, Make.Profile(KubeadmCertificates.HealthcheckClientName));
        Wording.Approve(CertificateChecks.CheckLeaf(client.Pem, Make.Key(client), _ca.Pem, _server, EtcdKeyAlgorithm.Rsa2048, Make.Now));
    }

    [Fact]
    public void A_CA_used_as_a_leaf_certificate_is_reported()
        => Wording.Approve(Check(_ca.Pem, Make.Key(_ca)));

    [Fact]
    public void Another_CA_with_the_same_name_is_detected_by_its_signature()
    {
        using PemWithKey stranger = Make.Ca();
        using PemWithKey leaf = Make.Leaf(stranger, _server);

        Wording.Approve(Check(leaf.Pem, Make.Key(leaf)));
    }

    [Fact]
    public void A_CA_with_another_key_algorithm_is_detected()
    {
        using PemWithKey stranger = Make.Ca(EtcdKeyAlgorithm.Rsa2048);
        using PemWithKey leaf = Make.Leaf(stranger, _server);

        Wording.Approve(Check(leaf.Pem, Make.Key(leaf)));
    }

    [Fact]
    public void A_CA_with_a_different_name_is_reported()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string stranger = Foreign.Ca(key, "CN=etcdadm").ExportCertificatePem();
        using PemWithKey leaf = Make.Leaf(_ca, _server);

        Wording.Approve(CertificateChecks.CheckLeaf(leaf.Pem, Make.Key(leaf), stranger, _server, null, Make.Now));
    }

    [Fact]
    public void A_leaf_signed_by_any_CA_of_a_bundle_is_valid()
    {
        using PemWithKey next = Make.Ca();
        using PemWithKey leaf = Make.Leaf(_ca, _server);

        Assert.Empty(CertificateChecks.CheckLeaf(leaf.Pem, Make.Key(leaf), next.Pem + _ca.Pem, _server, null, Make.Now));
    }

    [Fact]
    public void A_tampered_certificate_fails_the_signature_check()
    {
        using PemWithKey leaf = Make.Leaf(_ca, _server);
        byte[] der = Pem.Certificates(leaf.Pem).Single();
        int name = der.AsSpan().IndexOf("infra0"u8);
        der[name + 5] = (byte)'1';
        string tampered = Pem.Write(Pem.Certificate, der);

        Wording.Approve(Check(tampered, Make.Key(leaf)));
    }

    [Fact]
    public void A_SHA1_signature_is_not_accepted()
    {
        // Change both occurrences of the OID sha256WithRSAEncryption to sha1WithRSAEncryption.
        byte[] der = Pem.Certificates(Golden.Text("kubeadm-1.36.3/infra0/pki/etcd/ca.crt")).Single();
        byte[] sha256 = Convert.FromHexString("06092A864886F70D01010B");
        for (int at = der.AsSpan().IndexOf(sha256); at >= 0; at = der.AsSpan().IndexOf(sha256))
        {
            der[at + 10] = 5;
        }

        string pem = Pem.Write(Pem.Certificate, der);
        Wording.Approve(CertificateChecks.CheckLeaf(pem, null, pem, _server, null, Make.Now));
    }

    [Fact]
    public void A_valid_CA_has_no_findings_with_or_without_its_key()
    {
        Assert.Empty(CertificateChecks.CheckCa(_ca.Pem, Make.Key(_ca), Make.Now));
        Assert.Empty(CertificateChecks.CheckCa(_ca.Pem, null, Make.Now));
    }

    [Fact]
    public void Each_kind_of_invalid_CA_has_its_own_error_ID()
    {
        using PemWithKey leaf = Make.Leaf(_ca, _server);
        using PemWithKey other = Make.Ca();
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using RSA weak = RSA.Create(1024);
        string noSigning = Foreign.Ca(key, "CN=x", X509KeyUsageFlags.DigitalSignature).ExportCertificatePem();

        Assert.Equal("CertificateNotCa", ErrorOf(leaf.Pem, Make.Key(leaf), Make.Now));
        Assert.Equal("CertificateNotCa", ErrorOf(noSigning, null, Make.Now));
        Assert.Equal("CertificateKeyMismatch", ErrorOf(_ca.Pem, Make.Key(other), Make.Now));
        Assert.Equal("CertificateKeyUnreadable", ErrorOf(_ca.Pem, CertificateKey.FromPem("x"u8), Make.Now));
        Assert.Equal("CertificateExpired", ErrorOf(_ca.Pem, null, Make.Now.AddYears(11)));
        Assert.Equal("CertificateNotYetValid", ErrorOf(_ca.Pem, null, Make.Now.AddDays(-1)));
        Assert.Equal("CertificateUnreadable", ErrorOf("x", null, Make.Now));
        Assert.Equal("KeyAlgorithmUnsupported", ErrorOf(Foreign.Ca(weak, "CN=x").ExportCertificatePem(), null, Make.Now));
        Assert.Equal("KeyAlgorithmUnsupported", ErrorOf(Foreign.Ed25519Ca, null, Make.Now.AddDays(1)));
    }

    [Fact]
    public void A_CA_with_extensions_that_etcd_rejects_is_refused()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        OidCollection server = [new Oid(Oids.ServerAuth)];
        OidCollection both = [new Oid(Oids.ServerAuth), new Oid(Oids.ClientAuth)];
        string With(X509Extension extension) => Foreign.Ca(key, "CN=x", more: extension).ExportCertificatePem();

        Assert.Equal("CertificateNotCa", ErrorOf(With(new X509EnhancedKeyUsageExtension(server, false)), null, Make.Now));
        Assert.Equal("CertificateUnsupported", ErrorOf(With(new X509Extension("1.2.3.4", [5, 0], critical: true)), null, Make.Now));
        Assert.Empty(CertificateChecks.CheckCa(With(new X509EnhancedKeyUsageExtension(both, false)), null, Make.Now));
        Assert.Empty(CertificateChecks.CheckCa(With(new X509Extension("1.2.3.4", [5, 0], critical: false)), null, Make.Now));
    }

    [Fact]
    public void A_CA_that_expires_before_new_leaves_would_causes_a_warning()
    {
        EtcdCertificate ca =
            CertificateDocument.TryRead(_ca.Pem, out _)!.Describe("etcd/ca", "/staging/pki/etcd/ca.crt", null, EtcdChange.Unchanged);

        Assert.Empty(CertificateChecks.CaWarnings(ca, Make.Year, Make.Now));
        Assert.Contains(
            "2036-11-20",
            Assert.Single(CertificateChecks.CaWarnings(ca, Make.Year, Make.Now.AddYears(9).AddDays(300))),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Keys_are_read_in_every_form_kubeadm_reads()
    {
        using RSA rsa = RSA.Create(2048);
        using ECDsa ec = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        foreach ((AsymmetricAlgorithm key, string pem) in new (AsymmetricAlgorithm, string)[]
        {
            (rsa, rsa.ExportRSAPrivateKeyPem()), (rsa, rsa.ExportPkcs8PrivateKeyPem()),
            (ec, ec.ExportECPrivateKeyPem()), (ec, ec.ExportPkcs8PrivateKeyPem()),
            (ec, "-----BEGIN EC PARAMETERS-----\nBgUrgQQAIg==\n-----END EC PARAMETERS-----\n" + ec.ExportECPrivateKeyPem()),
        })
        {
            CertificateKey read = CertificateKey.FromPem(Encoding.ASCII.GetBytes(pem));
            Assert.Null(read.Problem);
            Assert.Equal(key.ExportSubjectPublicKeyInfo(), read.PublicKeyInfo);
        }
    }

    [Fact]
    public void An_unreadable_key_is_reported_with_the_reason_and_without_its_content()
    {
        using RSA rsa = RSA.Create(2048);
        string encrypted = rsa.ExportEncryptedPkcs8PrivateKeyPem(
            "secret", new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1));

        Wording.Approve(Problem(encrypted));
        Wording.Approve(Problem(
            "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nAAAA\n-----END RSA PRIVATE KEY-----\n"));
        Wording.Approve(Problem(""));
        Wording.Approve(Problem("-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----\n"));
        Wording.Approve(Problem("-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"));
        Wording.Approve(Problem(Foreign.Ed25519Key));
    }

    private static string? Problem(string pem) => CertificateKey.FromPem(Encoding.ASCII.GetBytes(pem)).Problem;

    private static string ErrorOf(string pem, CertificateKey? key, DateTimeOffset now)
        => Assert.Single(CertificateChecks.CheckCa(pem, key, now)).ErrorId.ToString();

    private IReadOnlyList<string> Check(string pem, CertificateKey? key, DateTimeOffset? now = null)
        => CertificateChecks.CheckLeaf(pem, key, _ca.Pem, _server, EtcdKeyAlgorithm.EcdsaP256, now ?? Make.Now);
}
