namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>What the kubelet of one host is told, with everything decided; the defaults are the page's.</summary>
/// <param name="Generation">The page's generation, never <see cref="EtcdKubeletGeneration.Auto"/>.</param>
/// <param name="Release">The kubelet's minor version; null when it is not known.</param>
/// <param name="CgroupDriver">The cgroup driver, <c>systemd</c> or <c>cgroupfs</c>.</param>
/// <param name="ContainerRuntimeEndpoint">The container runtime's socket, <c>unix://…</c>; null: dockershim, or its own default.</param>
internal sealed record KubeletSettings(
    EtcdKubeletGeneration Generation = EtcdKubeletGeneration.ConfigFile,
    KubeletRelease? Release = null,
    string CgroupDriver = KubeletSettings.GuideCgroupDriver,
    string? ContainerRuntimeEndpoint = KubeletSettings.GuideEndpoint)
{
    /// <summary>The page's cgroup driver since 1.15; the kubelet's own default is cgroupfs.</summary>
    public const string GuideCgroupDriver = "systemd";

    /// <summary>The page's endpoint since 1.23.</summary>
    public const string GuideEndpoint = "unix:///var/run/containerd/containerd.sock";

    /// <summary>The page's program, where the packages put it.</summary>
    public const string GuideProgram = "/usr/bin/kubelet";

    /// <summary>The kubelet's program on the host.</summary>
    public string Program { get; init; } = GuideProgram;

    /// <summary>The runtime behind the endpoint; null when none was found.</summary>
    public EtcdContainerRuntime? Runtime { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public bool HasConfigFile => Generation == EtcdKubeletGeneration.ConfigFile;
}
