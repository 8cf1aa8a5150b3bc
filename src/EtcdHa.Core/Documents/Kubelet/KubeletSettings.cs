namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>The effective kubelet settings for one host. The defaults follow the kubeadm guide.</summary>
/// <param name="Generation">The configuration format. Never <see cref="EtcdKubeletGeneration.Auto"/>.</param>
/// <param name="Release">Null if unknown.</param>
/// <param name="CgroupDriver"><c>systemd</c> or <c>cgroupfs</c>.</param>
/// <param name="ContainerRuntimeEndpoint">A <c>unix://</c> URL. Null if the kubelet uses dockershim or its default socket.</param>
internal sealed record KubeletSettings(
    EtcdKubeletGeneration Generation = EtcdKubeletGeneration.ConfigFile,
    KubeletRelease? Release = null,
    string CgroupDriver = KubeletSettings.GuideCgroupDriver,
    string? ContainerRuntimeEndpoint = KubeletSettings.GuideEndpoint)
{
    /// <summary>The kubeadm guide has set this driver since Kubernetes 1.15. The kubelet's own default is cgroupfs.</summary>
    public const string GuideCgroupDriver = "systemd";

    /// <summary>The kubeadm guide has used this endpoint since Kubernetes 1.23.</summary>
    public const string GuideEndpoint = "unix:///var/run/containerd/containerd.sock";

    /// <summary>The path in the Kubernetes packages and in the kubeadm guide.</summary>
    public const string GuideProgram = "/usr/bin/kubelet";

    public string Program { get; init; } = GuideProgram;

    /// <summary>The container runtime that listens on <see cref="ContainerRuntimeEndpoint"/>; null if no runtime was found.</summary>
    public EtcdContainerRuntime? Runtime { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public bool HasConfigFile => Generation == EtcdKubeletGeneration.ConfigFile;
}
