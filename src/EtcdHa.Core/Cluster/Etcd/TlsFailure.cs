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
    /// The server disconnected without a TLS alert after it received the client certificate. This counts as a refusal of the certificate,
    /// because a connection reset can discard the alert. etcd also sends no alert when a peer certificate does not match the client's
    /// address.
    /// </summary>
    ClosedAfterCertificate,

    /// <summary>The server sent a TLS alert for a reason other than the client certificate.</summary>
    OtherAlert,

    /// <summary>The server disconnected before it received the client certificate.</summary>
    Closed,

    /// <summary>The TLS library of this computer failed, and the server reported no error.</summary>
    Local,
}
