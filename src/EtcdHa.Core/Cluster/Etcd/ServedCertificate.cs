using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Reads the certificate on etcd's client or peer port. This needs neither a quorum nor a client certificate, because etcd sends its own
/// certificate first.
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
            // With TLS 1.2, the server rejects a client without a certificate before the validation callback runs. So capture the server's
            // certificate here too.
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
