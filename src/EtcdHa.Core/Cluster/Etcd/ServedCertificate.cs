using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Reads the certificate that etcd presents on its client port or peer port. In the TLS handshake, etcd sends its own certificate before it
/// asks for a client certificate. Reading etcd's certificate therefore needs no client certificate. It also works if the cluster has no
/// quorum.
/// </summary>
internal static class ServedCertificate
{
    /// <summary>Returns the server certificate, followed by its intermediates, as PEM. The certificate is not validated.</summary>
    /// <param name="client">The client certificate to present, so that etcd does not log a rejected connection; null for none.</param>
    /// <exception cref="EtcdConnectionException">The server presented no certificate, or <paramref name="cancellation"/> was
    /// canceled.</exception>
    public static async Task<string> ReadAsync(EtcdEndpoint endpoint, X509Certificate2? client, CancellationToken cancellation)
    {
        string? shown = null;
        var records = new TlsRecordStream(await EtcdConnection.DialAsync(endpoint, cancellation));
        await using var stream = new SslStream(records);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = endpoint.Host,
            CertificateChainPolicy = CertificateFault.Policy([], CertificateFault.ServerAuthentication),
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            {
                IEnumerable<X509Certificate2> all =
                    new[] { certificate }.OfType<X509Certificate2>().Concat(chain?.ChainPolicy.ExtraStore ?? []);
                shown = string.Concat(all.DistinctBy(c => c.Thumbprint).Select(c => c.ExportCertificatePem() + "\n"));
                return true;
            },
            // Capture the server's certificate in this callback too, because the certificate validation callback may never run. With TLS
            // 1.2, the server rejects a client that has no certificate before the client calls its validation callback.
            LocalCertificateSelectionCallback = (_, _, _, certificate, _) =>
            {
                shown ??= (certificate as X509Certificate2)?.ExportCertificatePem();
                return client!;
            },
            AllowTlsResume = false,
        };
        try
        {
            await stream.AuthenticateAsClientAsync(options, cancellation);
        }
        catch (Exception error) when (ConnectionFault.IsTlsError(error))
        {
            return shown ?? throw ConnectionFault.OfTls(error, records, null, DateTimeOffset.UtcNow);
        }

        return shown ?? throw new EtcdConnectionException("server sent no certificate");
    }
}
