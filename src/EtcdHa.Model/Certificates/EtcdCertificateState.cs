namespace EtcdHa;

/// <summary>The state of a certificate, in order of increasing severity. The most severe finding determines the state.</summary>
public enum EtcdCertificateState
{
    /// <summary>The certificate has no problems.</summary>
    Ok,

    /// <summary>The CA expires before the certificate, which then stops working.</summary>
    CaExpiresFirst,

    /// <summary>The CA certificate file contains more than one CA certificate, as it does during a CA rotation.</summary>
    MultipleCas,

    /// <summary>Users other than root can read the private key file or modify the certificate file.</summary>
    InsecurePermissions,

    /// <summary>The certificate expires soon.</summary>
    Expiring,

    /// <summary>
    /// The SANs of a member's peer certificate lack an IP address from which the member's host connects to other members. etcd checks the
    /// source address of each peer connection against the SANs of the peer certificate.
    /// </summary>
    PeerAddressNotInSan,

    /// <summary>The certificate that the member presents in the TLS handshake differs from the certificate file on its host.</summary>
    ServedMismatch,

    /// <summary>The SANs lack a name or address that the topology requires.</summary>
    SanMissing,

    /// <summary>The certificate is not valid yet.</summary>
    NotYetValid,

    /// <summary>The private key is missing, is unreadable, or does not match the certificate.</summary>
    KeyMismatch,

    /// <summary>The certificate was not signed by the CA that is used to verify it.</summary>
    WrongCa,

    /// <summary>
    /// Current versions of etcd and the API server reject the certificate or another one in its file, for example because of a negative
    /// serial number. Older versions may accept it.
    /// </summary>
    Unsupported,

    /// <summary>The certificate has expired.</summary>
    Expired,

    /// <summary>The member does not respond on the port that uses this certificate.</summary>
    NotServed,

    /// <summary>The file does not contain a readable certificate.</summary>
    Unreadable,

    /// <summary>The certificate file does not exist.</summary>
    Missing,
}
