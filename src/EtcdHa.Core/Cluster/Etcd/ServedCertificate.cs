using EtcdHa.Core.Documents.Pki;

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
    public static Task<string> ReadAsync(EtcdEndpoint endpoint, EtcdClientCredentials? client, CancellationToken cancellation)
        => endpoint.OpenAsync((way, token) => ShakeHandsAsync(way, client, token), cancellation);

    private static async Task<string> ShakeHandsAsync(EtcdEndpoint endpoint, EtcdClientCredentials? client, CancellationToken cancellation)
    {
        var handshake = TlsHandshake.Unverified(endpoint.Host, client);
        try
        {
            await using TlsStream stream = await TlsStream.OpenAsync(endpoint, handshake, cancellation);
        }
        catch (EtcdConnectionException) when (handshake.ServerChain.Count > 0)
        {
            // With TLS 1.2, the handshake fails if the server refuses the client.
        }

        return string.Concat(handshake.ServerChain.Distinct().Select(certificate => Pem.Write(Pem.Certificate, certificate.GetEncoded())));
    }
}
