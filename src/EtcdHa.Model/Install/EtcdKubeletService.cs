namespace EtcdHa;

/// <summary>The kubelet of one host, configured to run static pods without a control plane.</summary>
public sealed record EtcdKubeletService : EtcdHostResult
{
    /// <summary>The path of the systemd drop-in file that defines how the kubelet is started.</summary>
    public required string DropInPath { get; init; }

    /// <summary>The KubeletConfiguration file that the drop-in points to; null if the kubelet uses only flags.</summary>
    public required string? ConfigPath { get; init; }

    /// <summary>The path of the folder in which the kubelet looks for static pod manifests.</summary>
    public required string ManifestDirectory { get; init; }

    /// <summary>The version that <c>kubelet --version</c> reports, such as <c>v1.33.13</c>; null if unknown.</summary>
    public string? KubeletVersion { get; init; }

    /// <summary>The kubelet configuration format on the host: command-line flags or a KubeletConfiguration file.</summary>
    public EtcdKubeletGeneration Generation { get; init; }

    /// <summary>The container runtime that listens on <see cref="ContainerRuntimeEndpoint"/>; null if none was found.</summary>
    public EtcdContainerRuntime? ContainerRuntime { get; init; }

    /// <summary>The <c>unix://</c> URL of the container runtime socket; null if none is configured, as with dockershim.</summary>
    public string? ContainerRuntimeEndpoint { get; init; }

    /// <summary>The kubelet's cgroup driver: <c>systemd</c> or <c>cgroupfs</c>.</summary>
    public string? CgroupDriver { get; init; }

    /// <summary>The state of the kubelet's systemd unit, as systemd reports it in ActiveState, such as <c>active</c>.</summary>
    public required string ActiveState { get; init; }
}
