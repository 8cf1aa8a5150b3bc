namespace EtcdHa;

/// <summary>A place where a control plane's etcd endpoints are configured.</summary>
public enum EtcdExternalSource
{
    /// <summary>The static pod manifest of the API server.</summary>
    Manifest,

    /// <summary>
    /// The etcd endpoints come from the command line of a running API server. This source is reported only if those endpoints differ from
    /// the API server's manifest.
    /// </summary>
    Process,

    /// <summary>
    /// kubeadm's ClusterConfiguration, from which kubeadm generates the manifest when a control plane node joins or is upgraded.
    /// </summary>
    KubeadmConfig,
}
