namespace EtcdHa;

/// <summary>Where a certificate was found.</summary>
public enum EtcdCertificateSource
{
    /// <summary>The certificate was read from a file on a member's host.</summary>
    Host,

    /// <summary>The certificate was read from a file on a control plane host. The API server uses that file to connect to etcd.</summary>
    ControlPlane,

    /// <summary>The certificate was read from a file in the staging folder on the workstation.</summary>
    Staging,

    /// <summary>The certificate that a member presents in the TLS handshake.</summary>
    Served,
}
