namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Why a TLS connection failed.</summary>
internal enum TlsFailure
{
    /// <summary>The time limit expired.</summary>
    TimedOut,

    /// <summary>The server answered with another protocol.</summary>
    NotTls,

    /// <summary>The server refused the client certificate with an alert.</summary>
    CertificateRefused,

    /// <summary>The server disconnected after it received the client certificate. A connection reset can discard the alert, and etcd
    /// sends none when a peer certificate does not match the client's address, so this also counts as a refusal.</summary>
    ClosedAfterCertificate,

    /// <summary>The server sent an alert that is not about the client certificate.</summary>
    OtherAlert,

    /// <summary>The server disconnected before it received the client certificate.</summary>
    Closed,

    /// <summary>The TLS library of this computer failed, and the server reported no error.</summary>
    Local,
}
