using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Documents.Pki;

/// <summary>Certificates and keys that kubeadm would not make.</summary>
internal static class Foreign
{
    /// <summary>An Ed25519 CA from openssl, valid for 100 years from 2026-11-23 22:26 UTC. Its key was discarded.</summary>
    public const string Ed25519Ca = """
        -----BEGIN CERTIFICATE-----
        MIIBMDCB46ADAgECAhRyRkHELtmgMWpnN+ykE/E/NToO5zAFBgMrZXAwDTELMAkG
        A1UEAwwCZWQwIBcNMjYxMTIzMjIyNjIzWhgPMjEyNjEwMzAyMjI2MjNaMA0xCzAJ
        BgNVBAMMAmVkMCowBQYDK2VwAyEA+T/H+gItCt26AVKWhcC5EJaqBKbZpH2hCb9k
        ATTcviOjUzBRMB0GA1UdDgQWBBR4L9rA/s7PPBYC9t7cK+TbOZu3cDAfBgNVHSME
        GDAWgBR4L9rA/s7PPBYC9t7cK+TbOZu3cDAPBgNVHRMBAf8EBTADAQH/MAUGAytl
        cANBAKa6ZRbWPuRNfOhRPcIk8hADUchngdnM8GI0xQljIEP9uz/Z1P+vs0uiSFQb
        KLD04Efr+1mIU9hPb6eN7d0NZwk=
        -----END CERTIFICATE-----
        """;

    /// <summary>An Ed25519 key of 32 zero bytes, PKCS#8.</summary>
    public static string Ed25519Key { get; } =
        Pem.Write("PRIVATE KEY", Convert.FromHexString("302E020100300506032B657004220420" + new string('0', 64)));

    /// <summary>A self-signed CA, valid from one day before <see cref="Make.Now"/> to one day after it.</summary>
    public static X509Certificate2 Ca(
        AsymmetricAlgorithm key, string subject, X509KeyUsageFlags usages = X509KeyUsageFlags.KeyCertSign, X509Extension? more = null)
    {
        CertificateRequest request = key is RSA rsa
            ? new CertificateRequest(subject, rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new CertificateRequest(subject, (ECDsa)key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usages, true));
        if (more is not null)
        {
            request.CertificateExtensions.Add(more);
        }

        return request.CreateSelfSigned(Make.Now.AddDays(-1), Make.Now.AddDays(1));
    }
}
