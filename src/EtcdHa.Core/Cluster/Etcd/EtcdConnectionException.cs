namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>An endpoint could not be reached or is not who it should be; the message is the row's error text, one line.</summary>
internal sealed class EtcdConnectionException(string reason, Exception? innerException = null)
    : Exception(reason, innerException)
{
    /// <summary>Why TLS failed. Null if TLS was not the cause, or if the client rejected the server's certificate.</summary>
    public TlsFailure? Tls { get; init; }

    public bool IsClientRefused => Tls is TlsFailure.CertificateRefused or TlsFailure.ClosedAfterCertificate;
}
