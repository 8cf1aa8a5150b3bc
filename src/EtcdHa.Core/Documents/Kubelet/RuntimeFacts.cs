using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>Parses what a host reported about its container runtimes. A value that cannot be parsed is unknown, not an error.</summary>
internal static partial class RuntimeFacts
{
    private const string Systemd = "systemd";
    private const string Cgroupfs = "cgroupfs";
    private static readonly Version WithNewRuntimes = new(1, 3);
    private static readonly Version Second = new(2, 0);
    private static readonly Version WithConvertedDump = new(2, 0, 6);

    /// <summary>Returns the runtimes whose sockets exist, in the order in which the host reported them.</summary>
    /// <param name="facts">Lines in the format <c>name|value</c>. Other lines are ignored.</param>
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

        // The cgroup driver is unknown if the configuration is unreadable, or the host has neither containerd's binary nor its file.
        if (config is null || !(values.Contains("containerd-config") || values.Contains("containerd-version")))
        {
            return new(EtcdContainerRuntime.Containerd, socket, null, version);
        }

        // These releases use the settings of a format 2 file, but dump the defaults (cmd/containerd/command/config.go).
        if (written is { Version: 2 } && version >= Second && version < WithConvertedDump)
        {
            config = config.With(written);
        }

        // containerd 2.x ignores systemd_cgroup. In 1.x, it works only with the runtime type io.containerd.runtime.v1.linux, the default
        // before 1.3. With another type, it prevents the CRI plugin from loading.
        bool hasFlag = config.PluginSystemdCgroup && !(version >= Second);
        bool defaultsToV1Runtime = version is null ? config.Version == 1 : version < WithNewRuntimes;
        bool usesV1Runtime = config.RuntimeType is { } type ? type == "io.containerd.runtime.v1.linux" : defaultsToV1Runtime;
        bool isRefused = hasFlag && !usesV1Runtime;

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

    // The last value wins. CRI-O reads crio.conf first, and then the files in crio.conf.d sorted by name.
    private static string? CrioSetting(string name, ILookup<string, string> values)
        => values["crio-config"].Select(l => CrioLine().Match(l)).LastOrDefault(m => m.Groups[1].Value == name)?.Groups[2].Value;

    private static string? SandboxOf(string program, ILookup<string, string> values)
        => values[program + "-sandbox"].LastOrDefault(v => v.Length > 0);

    // No default is assumed, because it depends on the Docker version and on the host's cgroups.
    private static string? DockerDriver(ILookup<string, string> values)
        => Known(values["docker-driver"].LastOrDefault(v => v.Length > 0)?.Trim());

    private static string? Known(string? driver) => driver is Systemd or Cgroupfs ? driver : null;

    [GeneratedRegex("""^\s*["']?(?:\w+\.)*(\w+)["']?\s*=\s*["']([^"']+)["']""", RegexOptions.CultureInvariant)]
    private static partial Regex CrioLine();

    [GeneratedRegex(@"(?<![0-9.])[0-9]{1,5}\.[0-9]{1,5}\.[0-9]{1,5}(?![0-9.])", RegexOptions.CultureInvariant)]
    private static partial Regex NumberedVersion();
}
