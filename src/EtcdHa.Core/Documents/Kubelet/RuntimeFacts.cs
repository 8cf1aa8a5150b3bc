using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// Parses the facts that a host reported about its container runtimes. A value that cannot be parsed is treated as unknown and causes no
/// error.
/// </summary>
internal static partial class RuntimeFacts
{
    private const string Systemd = "systemd";
    private const string Cgroupfs = "cgroupfs";
    private static readonly Version WithNewRuntimes = new(1, 3);
    private static readonly Version Second = new(2, 0);

    /// <summary>Returns the container runtimes whose sockets exist on a host, in the order in which the host reported them.</summary>
    /// <param name="facts">The host's output, as lines in the format <c>name|value</c>. Lines in any other format are ignored.</param>
    public static IReadOnlyList<ObservedRuntime> Read(string facts)
    {
        ILookup<string, string> values = facts.Split('\n')
            .Select(line => line.Split('|', 2))
            .Where(line => line.Length == 2)
            .ToLookup(line => line[0], line => line[1].TrimEnd('\r'), StringComparer.Ordinal);
        IEnumerable<string[]> sockets = values["socket"].Select(v => v.Split('|')).Where(v => v is [_, ['/', ..]]);
        return [.. sockets.Select(v => Runtime(v[0], v[1], values)).OfType<ObservedRuntime>()];
    }

    private static ObservedRuntime? Runtime(string name, string socket, ILookup<string, string> values) => name switch
    {
        "containerd" => Containerd(socket, values),
        "crio" => new(EtcdContainerRuntime.CriO, socket, Known(CrioSetting("cgroup_manager", values) ?? Systemd))
        {
            SandboxImage = CrioSetting("pause_image", values),
        },
        "cri-dockerd" => new(EtcdContainerRuntime.CriDockerd, socket, DockerDriver(values)) { SandboxImage = SandboxOf(name, values) },
        "docker" => new(EtcdContainerRuntime.Docker, socket, DockerDriver(values)) { SandboxImage = SandboxOf(name, values) },
        _ => null,
    };

    private static ObservedRuntime Containerd(string socket, ILookup<string, string> values)
    {
        string? containerdVersion = values["containerd-version"].Select(v => NumberedVersion().Match(v))
            .FirstOrDefault(m => m.Success)?.Value;
        Version? version = containerdVersion is null ? null : Version.Parse(containerdVersion);
        var written = ContainerdConfig.Read(values["containerd-config"]);
        ContainerdConfig? config = values.Contains("containerd-dump") ? ContainerdConfig.Read(values["containerd-dump"]) : written;

        // Report the cgroup driver as unknown if the host has neither a containerd binary nor a containerd configuration file, or if the
        // configuration cannot be read.
        if (config is null || !(values.Contains("containerd-config") || values.Contains("containerd-version")))
        {
            return new(EtcdContainerRuntime.Containerd, socket, null, version);
        }

        // Determine the effect of the systemd_cgroup setting in containerd's configuration. containerd 2.x ignores the setting. In
        // containerd 1.x, the setting works only if the runtime type is io.containerd.runtime.v1.linux, the default before containerd 1.3.
        // If the runtime type is different, the setting prevents containerd's CRI plugin from loading.
        bool hasFlag = config.PluginSystemdCgroup && !(version >= Second);
        bool isFirstType = config.RuntimeType is { } type
            ? type == "io.containerd.runtime.v1.linux"
            : version is null ? config.Version == 1 : version < WithNewRuntimes;
        bool isRefused = hasFlag && !isFirstType;

        // Before containerd 1.5, "containerd config dump" omits the runtime options, so fall back to the configuration file.
        bool isSystemd = hasFlag || (config.SystemdCgroup ?? written?.SystemdCgroup) is true;
        string driver = isSystemd ? Systemd : Cgroupfs;
        return new(EtcdContainerRuntime.Containerd, socket, driver, version, !config.IsDisabled && !isRefused)
        {
            HasUnsupportedCgroupFlag = isRefused,
            SandboxImage = config.SandboxImage,
            RegistryConfigPath = config.RegistryConfigPath,
            InlineMirrors = config.InlineMirrors,
        };
    }

    // Returns the value of a CRI-O setting. If several configuration files set it, the last one wins. CRI-O reads crio.conf first, and then
    // the files in crio.conf.d sorted by name.
    private static string? CrioSetting(string name, ILookup<string, string> values)
        => values["crio-config"].Select(l => CrioLine().Match(l)).LastOrDefault(m => m.Groups[1].Value == name)?.Groups[2].Value;

    private static string? SandboxOf(string program, ILookup<string, string> values)
        => values[program + "-sandbox"].LastOrDefault(v => v.Length > 0);

    // Returns the cgroup driver that Docker reports, or null. No default is assumed, because Docker's default cgroup driver depends on the
    // Docker version and on the host's cgroups.
    private static string? DockerDriver(ILookup<string, string> values)
        => Known(values["docker-driver"].LastOrDefault(v => v.Length > 0)?.Trim());

    private static string? Known(string? driver) => driver is Systemd or Cgroupfs ? driver : null;

    [GeneratedRegex("""^\s*["']?(?:\w+\.)*(\w+)["']?\s*=\s*["']([^"']+)["']""", RegexOptions.CultureInvariant)]
    private static partial Regex CrioLine();

    [GeneratedRegex(@"(?<![0-9.])[0-9]{1,5}\.[0-9]{1,5}\.[0-9]{1,5}(?![0-9.])", RegexOptions.CultureInvariant)]
    private static partial Regex NumberedVersion();
}
