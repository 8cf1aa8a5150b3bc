using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

public sealed class EtcdClientCredentialsTests : IDisposable
{
    private readonly TestCa _ca = new();

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void Invalid_PEM_input_is_refused_with_the_error_for_the_CA_or_certificate_or_key()
    {
        (string certificate, string key) = _ca.Issue("client");
        (_, string otherKey) = _ca.Issue("client");

        Assert.Equal("EtcdCaCertificateInvalid", Refused("no PEM", certificate, key));
        Assert.Equal("EtcdCaCertificateInvalid", Refused(certificate, certificate, key));
        Assert.Equal("EtcdClientCertificateInvalid", Refused(_ca.Pem, key, key));
        Assert.Equal("EtcdClientKeyInvalid", Refused(_ca.Pem, certificate, certificate));
        Assert.Equal("EtcdClientKeyInvalid", Refused(_ca.Pem, certificate, otherKey));
    }

    [Fact]
    public void Keys_in_SEC1_and_PKCS8_format_are_both_loaded()
    {
        (string certificate, string sec1) = _ca.Issue("client");
        using var key = ECDsa.Create();
        key.ImportFromPem(sec1);

        using var fromSec1 = new EtcdClientCredentials(_ca.Pem, certificate, sec1);
        using var fromPkcs8 = new EtcdClientCredentials(_ca.Pem, certificate, key.ExportPkcs8PrivateKeyPem());

        Assert.True(fromSec1.Certificate.HasPrivateKey);
        Assert.True(fromPkcs8.Certificate.HasPrivateKey);
    }

    [Fact]
    public void A_failure_of_the_operating_system_is_not_blamed_on_a_valid_key()
    {
        (string pem, string key) = _ca.Issue("client");
        using var certificate = X509Certificate2.CreateFromPem(pem);
        var failure = new CryptographicException("Access denied.");

        Assert.Equal("ClientKeyLoadFailed", EtcdClientCredentials.KeyError(failure, certificate, key).ErrorId);
        Assert.Equal("EtcdClientKeyInvalid", EtcdClientCredentials.KeyError(failure, certificate, _ca.Issue("other").Key).ErrorId);
    }

    [Theory]
    [InlineData(true, new[] { X509KeyStorageFlags.UserKeySet })]
    [InlineData(false, new[] { X509KeyStorageFlags.UserKeySet, X509KeyStorageFlags.MachineKeySet })]
    public void The_machines_key_store_is_used_only_without_a_user_profile(bool hasProfile, X509KeyStorageFlags[] expected)
    {
        List<X509KeyStorageFlags> tried = [];

        using X509Certificate2 imported = EtcdClientCredentials.ImportIntoKeyStore(store =>
        {
            tried.Add(store);
            return hasProfile || store != X509KeyStorageFlags.UserKeySet
                ? X509Certificate2.CreateFromPem(_ca.Pem)
                : throw new CryptographicException();
        });

        Assert.Equal(expected, tried);
    }

    // Go accepts any certificate of its pool as the end of a chain, and so does etcd.
    [Fact]
    public void An_intermediate_CA_is_trusted_without_its_root()
    {
        using var intermediate = new TestCa(_ca);
        using var namesake = new TestCa(_ca);
        using EtcdClientCredentials trusting = intermediate.Client();

        Assert.Null(FaultOfServer(intermediate, trusting));
        Assert.Null(CertificateFault.OfClient(trusting, DateTimeOffset.UtcNow));
        Wording.Approve(FaultOfServer(namesake, trusting));
        Wording.Approve(FaultOfServer(_ca, trusting));
    }

    [Fact]
    public void The_path_length_limit_of_a_root_above_the_trusted_CA_is_ignored()
    {
        using var root = new TestCa(pathLength: 0);
        using var intermediate = new TestCa(root);
        (string certificate, string key) = intermediate.Issue("client");
        using var trusting = new EtcdClientCredentials($"{intermediate.Pem}\n{root.Pem}", certificate, key);

        Assert.Null(FaultOfServer(intermediate, trusting));
        Assert.Null(CertificateFault.OfClient(trusting, DateTimeOffset.UtcNow));
    }

    private static string? FaultOfServer(TestCa issuer, EtcdClientCredentials trusting)
    {
        using X509Certificate2 server = X509Certificate2.CreateFromPem(issuer.Issue("infra0", ["10.0.0.6"]).Certificate);
        using var chain = new X509Chain { ChainPolicy = CertificateFault.Policy(trusting.Trust, CertificateFault.ServerAuthentication) };
        chain.Build(server);
        return CertificateFault.OfServer(server, chain, "10.0.0.6", DateTimeOffset.UtcNow);
    }

    [Fact]
    public void No_part_of_a_key_is_in_an_error()
    {
        (string certificate, _) = _ca.Issue("client");
        (_, string otherKey) = _ca.Issue("client");

        EtcdCertificateException error = Assert.Throws<EtcdCertificateException>(
            () => new EtcdClientCredentials(_ca.Pem, certificate, otherKey));

        Assert.DoesNotContain(otherKey.Split('\n')[1], error.ToString(), StringComparison.Ordinal);
    }

    private static string Refused(string ca, string certificate, string key) =>
        Assert.Throws<EtcdCertificateException>(() => new EtcdClientCredentials(ca, certificate, key)).ErrorId;
}
