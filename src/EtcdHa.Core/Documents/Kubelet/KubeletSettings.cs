namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>The effective kubelet settings for one host. The default values come from the kubeadm HA etcd guide.</summary>
/// <param name="Generation">The format of the kubelet's configuration. The value is never <see cref="EtcdKubeletGeneration.Auto"/>.</param>
/// <param name="Release">The Kubernetes minor version of the kubelet; null if it is unknown.</param>
/// <param name="CgroupDriver">The cgroup driver, <c>systemd</c> or <c>cgroupfs</c>.</param>
/// <param name="ContainerRuntimeEndpoint">The container runtime's socket, as a <c>unix://</c> URL. Null if the kubelet uses dockershim or
/// its default socket.</param>
internal sealed record KubeletSettings(
    EtcdKubeletGeneration Generation = EtcdKubeletGeneration.ConfigFile,
    KubeletRelease? Release = null,
    string CgroupDriver = KubeletSettings.GuideCgroupDriver,
    string? ContainerRuntimeEndpoint = KubeletSettings.GuideEndpoint)
{
    /// <summary>
    /// The cgroup driver that the kubeadm HA etcd guide configures for the kubelet in Kubernetes 1.15 and later. Without this setting, the
    /// kubelet would use cgroupfs.
    /// </summary>
    public const string GuideCgroupDriver = "systemd";

    /// <summary>The container runtime endpoint that the kubeadm HA etcd guide has used since Kubernetes 1.23.</summary>
    public const string GuideEndpoint = "unix:///var/run/containerd/containerd.sock";

    /// <summary>
    /// The path at which the Kubernetes packages install the kubelet binary. The kubeadm HA etcd guide uses the same path.
    /// </summary>
    public const string GuideProgram = "/usr/bin/kubelet";

    /// <summary>The path of the kubelet binary on the host.</summary>
    public string Program { get; init; } = GuideProgram;

    /// <summary>The container runtime that listens on <see cref="ContainerRuntimeEndpoint"/>; null if no runtime was found.</summary>
    public EtcdContainerRuntime? Runtime { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public bool HasConfigFile => Generation == EtcdKubeletGeneration.ConfigFile;
}
