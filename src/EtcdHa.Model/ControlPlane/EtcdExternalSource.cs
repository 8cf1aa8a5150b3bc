namespace EtcdHa;

/// <summary>Where a control plane's etcd endpoints are configured.</summary>
public enum EtcdExternalSource
{
    /// <summary>The API server's static pod manifest.</summary>
    Manifest,

    /// <summary>The command line of a running API server. It is reported only if it differs from the manifest.</summary>
    Process,

    /// <summary>
    /// kubeadm's ClusterConfiguration, from which kubeadm generates the manifest when a control plane node joins or is upgraded.
    /// </summary>
    KubeadmConfig,

    /// <summary>The CA certificate, or the client certificate and its key, that a kubeadm configuration file names.</summary>
    ClientFile,
}
