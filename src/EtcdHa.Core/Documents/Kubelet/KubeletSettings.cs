namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>The resolved kubelet settings for one host. The defaults follow the kubeadm guide.</summary>
/// <param name="Generation">The generation of the kubeadm guide to follow. Never <see cref="EtcdKubeletGeneration.Auto"/>.</param>
/// <param name="Release">The kubelet's minor version; null when it is not known.</param>
/// <param name="CgroupDriver">The cgroup driver, <c>systemd</c> or <c>cgroupfs</c>.</param>
/// <param name="ContainerRuntimeEndpoint">The container runtime's socket, <c>unix://…</c>, or null for dockershim or the kubelet's
/// default.</param>
internal sealed record KubeletSettings(
    EtcdKubeletGeneration Generation = EtcdKubeletGeneration.ConfigFile,
    KubeletRelease? Release = null,
    string CgroupDriver = KubeletSettings.GuideCgroupDriver,
    string? ContainerRuntimeEndpoint = KubeletSettings.GuideEndpoint)
{
    /// <summary>The cgroup driver in the kubeadm guide since 1.15. The kubelet's own default is cgroupfs.</summary>
    public const string GuideCgroupDriver = "systemd";

    /// <summary>The container runtime endpoint in the kubeadm guide since 1.23.</summary>
    public const string GuideEndpoint = "unix:///var/run/containerd/containerd.sock";

    /// <summary>The path of the kubelet binary in the kubeadm guide and in the Kubernetes packages.</summary>
    public const string GuideProgram = "/usr/bin/kubelet";

    /// <summary>The path of the kubelet binary on the host.</summary>
    public string Program { get; init; } = GuideProgram;

    /// <summary>The runtime behind the endpoint; null when none was found.</summary>
    public EtcdContainerRuntime? Runtime { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public bool HasConfigFile => Generation == EtcdKubeletGeneration.ConfigFile;
}
