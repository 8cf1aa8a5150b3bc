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
    /// The server disconnected without a TLS alert after it received the client certificate. EtcdHa treats this as a rejection of the
    /// certificate, for two reasons. The server may have sent an alert that was lost when the connection was reset. Also, etcd sends no
    /// alert when it rejects a peer certificate that does not match the client's IP address.
    /// </summary>
    ClosedAfterCertificate,

    /// <summary>The server sent a TLS alert for a reason other than the client certificate.</summary>
    OtherAlert,

    /// <summary>The server disconnected before it received the client certificate.</summary>
    Closed,

    /// <summary>The TLS connection failed because of an error in the workstation's TLS library. The server reported no error.</summary>
    Local,
}
