namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>
/// An endpoint is unreachable or failed TLS verification. The message is one line, and becomes the error of the health result.
/// </summary>
internal sealed class EtcdConnectionException(string reason, Exception? innerException = null)
    : Exception(reason, innerException)
{
    /// <summary>Why TLS failed. Null if TLS was not the cause, or if the client rejected the server's certificate.</summary>
    public TlsFailure? Tls { get; init; }

    public bool IsClientRefused => Tls is TlsFailure.CertificateRefused or TlsFailure.ClosedAfterCertificate;
}
