namespace EtcdHa;

/// <summary>
/// The style of kubelet configuration for running static pods. Each value follows the kubeadm guide of a Kubernetes version.
/// </summary>
public enum EtcdKubeletGeneration
{
    /// <summary>Selects the generation from the kubelet version on the host. Results never have this value.</summary>
    Auto,

    /// <summary>
    /// The kubeadm guide for Kubernetes 1.13: flags, including <c>--allow-privileged</c>, which was removed in kubelet 1.15.
    /// </summary>
    Flags113,

    /// <summary>The kubeadm guide for Kubernetes 1.15: flags, including <c>--cgroup-driver</c>.</summary>
    Flags115,

    /// <summary>
    /// The kubeadm guide for Kubernetes 1.23: flags, including the runtime endpoint and <c>--container-runtime=remote</c>, which was
    /// removed in kubelet 1.27.
    /// </summary>
    Flags123,

    /// <summary>The kubeadm guide for Kubernetes 1.27 and later: a KubeletConfiguration file.</summary>
    ConfigFile,
}
