using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>A temporary CA with kubeadm's subject name. Two instances differ only in their keys, as the CAs of two clusters do.</summary>
internal sealed class TestCa : IDisposable
{
    private readonly X509Certificate2 _certificate;

    /// <param name="signer">Null for a self-signed CA.</param>
    /// <param name="pathLength">The maximum number of CAs below this one; null for no limit.</param>
    public TestCa(TestCa? signer = null, int? pathLength = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(signer is null ? "CN=etcd-ca" : "CN=etcd-intermediate", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, pathLength is not null, pathLength ?? 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(
            X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        DateTimeOffset start = DateTimeOffset.UtcNow.AddYears(-4);
        DateTimeOffset end = DateTimeOffset.UtcNow.AddYears(4);
        using X509Certificate2? signed = signer is null
            ? null
            : request.Create(signer._certificate, start, end, RandomNumberGenerator.GetBytes(8));
        _certificate = signed?.CopyWithPrivateKey(key) ?? request.CreateSelfSigned(start.AddYears(-1), end.AddYears(1));
    }

    public string Pem => _certificate.ExportCertificatePem();

    /// <summary>Issues a leaf certificate. Each host is an IP address or a DNS name.</summary>
    public (string Certificate, string Key) Issue(
        string commonName, string[]? hosts = null, DateTimeOffset? notAfter = null, bool serverAuth = true, bool clientAuth = true)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=" + commonName, key, HashAlgorithmName.SHA256);
        var usages = new OidCollection();
        if (serverAuth)
        {
            usages.Add(new Oid(Oids.ServerAuth));
        }

        if (clientAuth)
        {
            usages.Add(new Oid(Oids.ClientAuth));
        }

        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_certificate, true, false));
        if (hosts is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            foreach (string host in hosts)
            {
                if (IPAddress.TryParse(host, out IPAddress? address))
                {
                    names.AddIpAddress(address);
                }
                else
                {
                    names.AddDnsName(host);
                }
            }

            request.CertificateExtensions.Add(names.Build());
        }

        DateTimeOffset end = notAfter ?? DateTimeOffset.UtcNow.AddDays(1);
        using X509Certificate2 certificate = request.Create(
            _certificate, end.AddYears(-1), end, RandomNumberGenerator.GetBytes(8));
        return (certificate.ExportCertificatePem(), key.ExportECPrivateKeyPem());
    }

    /// <summary>Returns credentials that trust this CA. <paramref name="clientCa"/>, if given, issues the client certificate.</summary>
    public EtcdClientCredentials Client(DateTimeOffset? notAfter = null, TestCa? clientCa = null, bool clientAuth = true)
    {
        (string certificate, string key) = (clientCa ?? this).Issue(
            "kube-etcd-healthcheck-client", notAfter: notAfter, serverAuth: !clientAuth, clientAuth: clientAuth);
        return new EtcdClientCredentials(Pem, certificate, key);
    }

    public void Dispose() => _certificate.Dispose();
}
