namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// Thrown when an etcd endpoint is unreachable or fails TLS verification. The exception's message is one line, and is shown as the error in
/// that endpoint's health check result.
/// </summary>
internal sealed class EtcdConnectionException(string reason, Exception? innerException = null)
    : Exception(reason, innerException)
{
    /// <summary>
    /// The reason why the TLS connection to etcd failed. Null if the failure was not caused by TLS, and also null if the client rejected
    /// the server's certificate.
    /// </summary>
    public TlsFailure? Tls { get; init; }

    public bool IsClientRefused => Tls is TlsFailure.CertificateRefused or TlsFailure.ClosedAfterCertificate;
}
