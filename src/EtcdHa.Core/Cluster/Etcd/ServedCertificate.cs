using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>What a listener of etcd shows whoever connects. It comes before the client's certificate is asked for, so that none is needed,
/// also not a peer's; nor a quorum.</summary>
internal static class ServedCertificate
{
    /// <summary>Reads the certificate, PEM, and intermediates behind it. It is not judged.</summary>
    /// <param name="client">Shown in return, so that etcd logs no client that it refused; null: nothing.</param>
    /// <exception cref="EtcdConnectionException">None was shown; also when <paramref name="cancellation"/> fired meanwhile.</exception>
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
            // In TLS 1.2 the server refuses the client without a certificate before the other is called.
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
