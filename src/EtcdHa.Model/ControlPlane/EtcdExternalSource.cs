namespace EtcdHa;

/// <summary>Specifies where a control plane's list of etcd endpoints was read from, such as the API server's manifest.</summary>
public enum EtcdExternalSource
{
    /// <summary>The etcd endpoints come from the API server's static pod manifest.</summary>
    Manifest,

    /// <summary>
    /// The etcd endpoints come from the command line of a running API server. They are reported only if they differ from the endpoints in
    /// the API server's manifest.
    /// </summary>
    Process,

    /// <summary>
    /// The etcd endpoints come from kubeadm's ClusterConfiguration. kubeadm uses that configuration to generate the API server's manifest
    /// when a control plane node joins or is upgraded.
    /// </summary>
    KubeadmConfig,
}
