using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// Generates the files of a standalone kubelet, which runs only static pods, as in the kubeadm guide. Up to Kubernetes 1.26, a systemd
/// drop-in passes flags. From 1.27, it points to a KubeletConfiguration file. The other types in this folder choose the settings from the
/// host's kubelet version and container runtime.
/// </summary>
internal static partial class KubeletFiles
{
    /// <summary>systemd reads kubeadm's drop-in first, so the empty <c>ExecStart=</c> clears kubeadm's command line.</summary>
    public static string DropIn(KubeletOptions options, KubeletSettings settings)
        => $"""
            [Service]
            ExecStart=
            ExecStart={SystemdWord(settings.Program)} {string.Join(' ', Arguments(options, settings).Select(SystemdWord))}
            Restart=always

            """.ReplaceLineEndings("\n");

    /// <summary>The arguments are in the order of the kubeadm guide.</summary>
    public static IReadOnlyList<string> Arguments(KubeletOptions options, KubeletSettings settings)
        => settings.HasConfigFile ? ["--config=" + options.ConfigPath] : [.. Flags(options, settings)];

    /// <summary>If the running kubelet has this argument, the drop-in is in effect.</summary>
    public static string IdentifyingArgument(KubeletOptions options, KubeletSettings settings)
        => Arguments(options, settings).First(a => !a.StartsWith("--address", StringComparison.Ordinal));

    public static string Configuration(KubeletOptions options, KubeletSettings settings) => KubeletConfiguration.Write(options, settings);

    /// <summary>Returns the settings that would be lost if the generated files replaced an existing file.</summary>
    /// <param name="old">The text of an existing drop-in or KubeletConfiguration.</param>
    /// <returns>The names of flags, directives and fields. Values are never returned, because they may be secrets.</returns>
    public static IEnumerable<string> DroppedSettings(string old, KubeletOptions options, KubeletSettings settings)
    {
        // Ignore hyphens and case, so that a flag (--cgroup-driver) matches its field (cgroupDriver).
        static string Plain(string name) => name.Replace("-", "", StringComparison.Ordinal).ToLowerInvariant();
        string desired = DropIn(options, settings) + Configuration(options, settings);
        string[] known = ["config", "podmanifestpath", "allowprivileged", "containerruntime", .. Names(desired).Select(Plain)];
        return Names(old).Distinct().Where(name => !known.Contains(Plain(name)));
    }

    private static IEnumerable<string> Names(string text) => SetName().Matches(text).Select(m => m.Value);

    private static IEnumerable<string> Flags(KubeletOptions options, KubeletSettings settings)
    {
        yield return "--address=127.0.0.1";
        yield return "--pod-manifest-path=" + options.ManifestDirectory;
        bool isFirst = settings.Generation == EtcdKubeletGeneration.Flags113;
        if (isFirst)
        {
            yield return "--allow-privileged=true";
        }

        // The kubeadm guide for 1.13 has no --cgroup-driver, and cgroupfs is the kubelet's default.
        if (!isFirst || settings.CgroupDriver != "cgroupfs")
        {
            yield return "--cgroup-driver=" + settings.CgroupDriver;
        }

        if (settings.ContainerRuntimeEndpoint is { } endpoint)
        {
            if (!(settings.Release >= KubeletRelease.WithoutContainerRuntime))
            {
                yield return "--container-runtime=remote";
            }

            yield return "--container-runtime-endpoint=" + endpoint;
        }
    }

    // In a unit file, % starts a specifier, $ starts a variable, and an unquoted space ends the word (systemd.service(5)).
    private static string SystemdWord(string word)
    {
        string escaped = word.Replace("%", "%%", StringComparison.Ordinal).Replace("$", "$$", StringComparison.Ordinal);
        bool needsQuotes = escaped.Any(c => char.IsWhiteSpace(c) || c is '"' or '\'' or '\\' or ';');
        return needsQuotes
            ? "\"" + escaped.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal) + "\""
            : escaped;
    }

    // Matches the name of a flag (--flag), a systemd directive (Directive=) or a YAML field (field:), except in comment lines.
    [GeneratedRegex(
        @"(?<=^(?![ \t]*[#;]).*[\s""'=])--[a-z][a-z0-9-]*|^[A-Z][A-Za-z]*(?=[ \t]*=)|^[a-z][A-Za-z0-9]*(?=[ \t]*:(\s|\z))",
        RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex SetName();
}
