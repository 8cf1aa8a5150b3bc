namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// An endpoint is unreachable or fails TLS verification. The message is one line, and becomes the error of its health check.
/// </summary>
internal sealed class EtcdConnectionException(string reason, Exception? innerException = null)
    : Exception(reason, innerException)
{
    /// <summary>Null if TLS did not cause the failure, or if the client rejected the server's certificate.</summary>
    public TlsFailure? Tls { get; init; }

    public bool IsClientRefused => Tls is TlsFailure.CertificateRefused or TlsFailure.ClosedAfterCertificate;
}
