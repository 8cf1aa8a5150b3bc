namespace EtcdHa;

/// <summary>A place where a control plane's etcd endpoints are configured.</summary>
public enum EtcdExternalSource
{
    /// <summary>The static pod manifest of the API server.</summary>
    Manifest,

    /// <summary>A running API server that was started with different endpoints than its manifest now has.</summary>
    Process,

    /// <summary>
    /// kubeadm's ClusterConfiguration, from which kubeadm generates the manifest when a control plane node joins or is upgraded.
    /// </summary>
    KubeadmConfig,
}
