namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>A container runtime whose socket was found on a host.</summary>
/// <param name="CgroupDriver"><c>systemd</c> or <c>cgroupfs</c>; null when it could not be told.</param>
/// <param name="ServesCri">False for a containerd whose CRI plugin is disabled, as Docker's packages leave it, or does not load.</param>
internal sealed record ObservedRuntime(
    EtcdContainerRuntime Runtime, string Socket, string? CgroupDriver, Version? Version = null, bool ServesCri = true)
{
    public string Endpoint => "unix://" + Socket;

    /// <summary>True when it tells the kubelet its cgroup driver by the CRI (containerd 2.0).</summary>
    public bool ReportsDriver => Runtime == EtcdContainerRuntime.Containerd && Version?.Major >= 2;

    /// <summary>True when the CRI plugin does not load for its flag <c>systemd_cgroup</c> (containerd/containerd#4574).</summary>
    public bool HasRefusedFlag { get; init; }

    /// <summary>The image every pod begins with, <c>pause</c>; null when it could not be told.</summary>
    public string? SandboxImage { get; init; }

    /// <inheritdoc cref="ContainerdConfig.RegistryConfigPath"/>
    public string? RegistryConfigPath { get; init; }

    /// <inheritdoc cref="ContainerdConfig.InlineMirrors"/>
    public string? InlineMirrors { get; init; }

    /// <summary>What names the sandbox image, and where.</summary>
    public string SandboxSetting => Runtime switch
    {
        EtcdContainerRuntime.Containerd when Version?.Major >= 2 => "sandbox of pinned_images in /etc/containerd/config.toml",
        EtcdContainerRuntime.Containerd => "sandbox_image in /etc/containerd/config.toml",
        EtcdContainerRuntime.CriO => "pause_image in /etc/crio/crio.conf",
        EtcdContainerRuntime.CriDockerd => "--pod-infra-container-image of cri-dockerd",
        _ => "--pod-infra-container-image of the kubelet",
    };

    /// <summary>The file that sets the runtime's cgroup driver, and how.</summary>
    public string DriverSetting => Runtime switch
    {
        EtcdContainerRuntime.Containerd => "/etc/containerd/config.toml (SystemdCgroup)",
        EtcdContainerRuntime.CriO => "/etc/crio/crio.conf (cgroup_manager)",
        _ => "/etc/docker/daemon.json (exec-opts native.cgroupdriver)",
    };

    /// <summary>Whether an endpoint or path is this socket; <c>/var/run</c> is <c>/run</c>.</summary>
    public bool IsAt(string endpoint) => Canonical(endpoint) == Canonical(Socket);

    /// <summary><c>Containerd (unix:///run/containerd/containerd.sock)</c>.</summary>
    public override string ToString() => $"{Runtime} ({Endpoint})";

    private static string Canonical(string endpoint)
    {
        string path = endpoint.StartsWith("unix://", StringComparison.Ordinal) ? endpoint["unix://".Length..] : endpoint;
        return path.StartsWith("/var/run/", StringComparison.Ordinal) ? path["/var".Length..] : path;
    }
}
