namespace EtcdHa;

/// <summary>
/// How the kubelet is configured to run the etcd static pod: by command-line flags or by a configuration file. Each value follows one
/// version of the kubeadm HA etcd guide.
/// </summary>
public enum EtcdKubeletGeneration
{
    /// <summary>
    /// Selects the kubelet configuration format that suits the kubelet version on the host. Cmdlet output shows the selected format instead
    /// of Auto.
    /// </summary>
    Auto,

    /// <summary>
    /// Configures the kubelet with command-line flags, as in the kubeadm HA etcd guide for Kubernetes 1.13. The flags include
    /// <c>--allow-privileged</c>, which was removed in kubelet 1.15.
    /// </summary>
    Flags113,

    /// <summary>
    /// Configures the kubelet with command-line flags, as in the kubeadm HA etcd guide for Kubernetes 1.15. The flags include
    /// <c>--cgroup-driver</c>.
    /// </summary>
    Flags115,

    /// <summary>
    /// Configures the kubelet with command-line flags, as in the kubeadm HA etcd guide for Kubernetes 1.23. The flags include the container
    /// runtime endpoint and <c>--container-runtime=remote</c>. The latter was removed in kubelet 1.27.
    /// </summary>
    Flags123,

    /// <summary>
    /// Configures the kubelet with a KubeletConfiguration file, as in the kubeadm HA etcd guide for Kubernetes 1.27 and later.
    /// </summary>
    ConfigFile,
}
