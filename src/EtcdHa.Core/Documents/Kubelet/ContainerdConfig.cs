using Tomlyn;
using Tomlyn.Model;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>The settings of containerd's CRI plugin. The kubelet uses containerd through this plugin.</summary>
/// <param name="Version">The version of the configuration format, 1 to 3.</param>
/// <param name="IsDisabled">Whether the CRI plugin, or a plugin that it needs, is disabled.</param>
/// <param name="RuntimeType">The type of the default runtime, or null if not set.</param>
/// <param name="SystemdCgroup">The SystemdCgroup option of the default runtime, or null if not set.</param>
/// <param name="PluginSystemdCgroup">The plugin's own <c>systemd_cgroup</c>, which only the v1 runtime type supports.</param>
/// <param name="SandboxImage">The pod sandbox (pause) image, or null if not set.</param>
internal sealed record ContainerdConfig(
    long Version, bool IsDisabled, string? RuntimeType, bool? SystemdCgroup, bool PluginSystemdCgroup, string? SandboxImage)
{
    private const string Cri = "io.containerd.grpc.v1.cri";
    private const string CriRuntime = "io.containerd.cri.v1.runtime";
    private const string CriImages = "io.containerd.cri.v1.images";

    /// <summary>The name of the default runtime.</summary>
    public string RuntimeName { get; private init; } = "runc";

    /// <summary>The plugin under which this format has the runtimes.</summary>
    public string RuntimePlugin => RuntimePluginOf(Version);

    /// <c>registry.config_path</c>: directories separated by colons, or null if not set.
    public string? RegistryConfigPath { get; init; }

    /// <summary>The registries in <c>registry.mirrors</c>, separated by spaces. Null if there are none.</summary>
    public string? InlineMirrors { get; init; }

    /// <summary>Parses a configuration file or the output of <c>containerd config dump</c>. Returns null if it is not valid TOML.</summary>
    public static ContainerdConfig? Read(IEnumerable<string> lines)
    {
        if (!TomlSerializer.TryDeserialize(string.Join('\n', lines), out TomlTable? config))
        {
            return null;
        }

        long version = Find(config, "version") as long? ?? 1;

        object? plugin = Find(config, "plugins", RuntimePluginOf(version));
        string name = Find(plugin, "containerd", "default_runtime_name") as string ?? "runc";
        object? runtime = Find(plugin, "containerd", "runtimes", name);
        object? sandbox = version < 3 ? Find(plugin, "sandbox_image") : Find(config, "plugins", CriImages, "pinned_images", "sandbox");
        object? registry = version < 3 ? Find(plugin, "registry") : Find(config, "plugins", CriImages, "registry");
        return new(
            version,
            Find(config, "disabled_plugins") is TomlArray disabled && disabled.Any(p => p is "cri" or Cri or CriRuntime or CriImages),
            Find(runtime, "runtime_type") as string,
            Find(runtime, "options", "SystemdCgroup") as bool?,
            Find(plugin, "systemd_cgroup") is true,
            Text(sandbox))
        {
            RuntimeName = name,
            RegistryConfigPath = Text(Find(registry, "config_path")),
            InlineMirrors = Find(registry, "mirrors") is TomlTable mirrors ? Text(string.Join(' ', mirrors.Keys)) : null,
        };
    }

    /// <summary>Returns this configuration with the values that <paramref name="file"/> sets.</summary>
    public ContainerdConfig With(ContainerdConfig file) => this with
    {
        RuntimeType = file.RuntimeType ?? RuntimeType,
        SystemdCgroup = file.SystemdCgroup ?? SystemdCgroup,
        SandboxImage = file.SandboxImage ?? SandboxImage,
        RegistryConfigPath = file.RegistryConfigPath ?? RegistryConfigPath,
        InlineMirrors = file.InlineMirrors ?? InlineMirrors,
    };

    // The CRI plugin has a different name in each format version, and containerd ignores settings under the other names.
    private static string RuntimePluginOf(long version) => version switch { 1 => "cri", 2 => Cri, _ => CriRuntime };

    private static string? Text(object? value) => value is string { Length: > 0 } text && !text.Any(char.IsControl) ? text : null;

    private static object? Find(object? table, params string[] path)
        => path.Aggregate(table, (at, name) => at is TomlTable t && t.TryGetValue(name, out object? value) ? value : null);
}
