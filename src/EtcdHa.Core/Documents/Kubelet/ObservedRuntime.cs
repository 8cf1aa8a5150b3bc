namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>A container runtime whose socket was found on a host.</summary>
/// <param name="CgroupDriver"><c>systemd</c> or <c>cgroupfs</c>, or null if the driver is unknown.</param>
/// <param name="ServesCri">Whether the runtime provides the CRI. False if containerd's CRI plugin fails to load or is disabled, which is
/// the default in Docker's packages.</param>
internal sealed record ObservedRuntime(
    EtcdContainerRuntime Runtime, string Socket, string? CgroupDriver, Version? Version = null, bool ServesCri = true)
{
    public string Endpoint => "unix://" + Socket;

    /// <summary>Whether the runtime reports its cgroup driver to the kubelet through the CRI (containerd 2.0 and later).</summary>
    public bool ReportsDriver => Runtime == EtcdContainerRuntime.Containerd && Version?.Major >= 2;

    /// <summary>
    /// Whether containerd's CRI plugin fails to load because containerd's configuration sets <c>systemd_cgroup</c>
    /// (containerd/containerd#4574).
    /// </summary>
    public bool HasUnsupportedCgroupFlag { get; init; }

    /// <summary>The pod sandbox (<c>pause</c>) image, or null if it is unknown.</summary>
    public string? SandboxImage { get; init; }

    /// <inheritdoc cref="ContainerdConfig.RegistryConfigPath"/>
    public string? RegistryConfigPath { get; init; }

    /// <inheritdoc cref="ContainerdConfig.InlineMirrors"/>
    public string? InlineMirrors { get; init; }

    /// <summary>Where the pod sandbox (pause) image is configured.</summary>
    public string SandboxSetting => Runtime switch
    {
        EtcdContainerRuntime.Containerd when Version?.Major >= 2 => "pinned_images.sandbox in /etc/containerd/config.toml",
        EtcdContainerRuntime.Containerd => "sandbox_image in /etc/containerd/config.toml",
        EtcdContainerRuntime.CriO => "pause_image in /etc/crio/crio.conf",
        EtcdContainerRuntime.CriDockerd => "--pod-infra-container-image of cri-dockerd",
        _ => "the kubelet flag --pod-infra-container-image",
    };

    /// <summary>Where the cgroup driver is configured.</summary>
    public string DriverSetting => Runtime switch
    {
        EtcdContainerRuntime.Containerd => "/etc/containerd/config.toml (SystemdCgroup)",
        EtcdContainerRuntime.CriO => "/etc/crio/crio.conf (cgroup_manager)",
        _ => "/etc/docker/daemon.json (exec-opts native.cgroupdriver)",
    };

    /// <summary>Accepts a CRI endpoint or a socket path. <c>/var/run</c> is treated as <c>/run</c>.</summary>
    public bool IsAt(string endpoint) => Canonical(endpoint) == Canonical(Socket);

    public override string ToString() => $"{Runtime} ({Endpoint})";

    private static string Canonical(string endpoint)
    {
        string path = endpoint.StartsWith("unix://", StringComparison.Ordinal) ? endpoint["unix://".Length..] : endpoint;
        return path.StartsWith("/var/run/", StringComparison.Ordinal) ? path["/var".Length..] : path;
    }
}
