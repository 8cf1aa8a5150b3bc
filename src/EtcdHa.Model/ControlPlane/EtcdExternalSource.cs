namespace EtcdHa;

/// <summary>Who of a control plane was told where etcd is.</summary>
public enum EtcdExternalSource
{
    /// <summary>The API server's static pod, by its manifest.</summary>
    Manifest,

    /// <summary>An API server that runs, and was started with other endpoints than the manifest has now.</summary>
    Process,

    /// <summary>kubeadm's ClusterConfiguration, by which control planes that join or are upgraded get their manifest.</summary>
    KubeadmConfig,
}
