namespace EtcdHa;

/// <summary>Where a certificate was found.</summary>
public enum EtcdCertificateSource
{
    /// <summary>A file on a member's host.</summary>
    Host,

    /// <summary>A file on a control plane's host, of those its API server uses for etcd.</summary>
    ControlPlane,

    /// <summary>A file of the staging folder on the workstation.</summary>
    Staging,

    /// <summary>What a member shows whoever connects.</summary>
    Served,
}
