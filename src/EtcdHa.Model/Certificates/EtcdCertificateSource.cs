namespace EtcdHa;

/// <summary>Where a certificate was found.</summary>
public enum EtcdCertificateSource
{
    /// <summary>A file on a member's host.</summary>
    Host,

    /// <summary>A file on a control plane host that the API server uses to connect to etcd.</summary>
    ControlPlane,

    /// <summary>A file in the staging folder on the workstation.</summary>
    Staging,

    /// <summary>The certificate that a member presents in the TLS handshake.</summary>
    Served,
}
