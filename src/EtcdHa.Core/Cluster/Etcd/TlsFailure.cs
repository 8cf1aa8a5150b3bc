namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Why a TLS connection failed.</summary>
internal enum TlsFailure
{
    /// <summary>The TLS connection timed out.</summary>
    TimedOut,

    /// <summary>The server responded with a protocol other than TLS.</summary>
    NotTls,

    /// <summary>The server refused the client certificate by sending a TLS alert.</summary>
    CertificateRefused,

    /// <summary>
    /// The server received the client certificate and then disconnected without a TLS alert. EtcdHa assumes that the server rejected the
    /// certificate, because a rejection does not always produce a visible alert. The alert can be lost when the connection is reset. Also,
    /// etcd sends no alert if a peer certificate does not match the client's IP address.
    /// </summary>
    ClosedAfterCertificate,

    /// <summary>The server sent a TLS alert for a reason other than the client certificate.</summary>
    OtherAlert,

    /// <summary>The server disconnected before it received the client certificate.</summary>
    Closed,

    /// <summary>The TLS connection failed because of an error in the workstation's TLS library. The server reported no error.</summary>
    Local,
}
