using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// Generates the files for the first step of the kubeadm guide: a standalone kubelet that runs only static pods, before any control plane
/// exists. Up to Kubernetes 1.26, the guide uses a drop-in with flags. Since 1.27, it uses a drop-in and a KubeletConfiguration.
/// </summary>
internal static partial class KubeletFiles
{
    /// <summary>
    /// Returns the systemd drop-in. The empty <c>ExecStart=</c> clears the command line set by kubeadm's drop-in, which sorts earlier.
    /// </summary>
    public static string DropIn(KubeletOptions options, KubeletSettings settings)
        => $"""
            [Service]
            ExecStart=
            ExecStart={SystemdWord(settings.Program)} {string.Join(' ', Arguments(options, settings).Select(SystemdWord))}
            Restart=always

            """.ReplaceLineEndings("\n");

    /// <summary>Returns the kubelet's arguments in the order of the kubeadm guide.</summary>
    public static IReadOnlyList<string> Arguments(KubeletOptions options, KubeletSettings settings)
        => settings.HasConfigFile ? ["--config=" + options.ConfigPath] : [.. Flags(options, settings)];

    /// <summary>Returns the kubelet argument that shows that the drop-in is in effect.</summary>
    public static string IdentifyingArgument(KubeletOptions options, KubeletSettings settings)
        => Arguments(options, settings).First(a => !a.StartsWith("--address", StringComparison.Ordinal));

    public static string Configuration(KubeletOptions options, KubeletSettings settings) => KubeletConfiguration.Write(options, settings);

    /// <summary>Returns the settings in an existing file that the generated files do not have.</summary>
    /// <param name="old">The text of an existing drop-in or KubeletConfiguration.</param>
    /// <returns>The names of flags, directives and fields. Values are never returned, because they may be secrets.</returns>
    public static IEnumerable<string> DroppedSettings(string old, KubeletOptions options, KubeletSettings settings)
    {
        // A flag and the field that replaced it differ only in hyphens and case, except for the flags listed below.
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

        // The earliest kubeadm guide does not set the cgroup driver. The kubelet's default is cgroupfs.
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

    // systemd.service(5): % starts a specifier, $ a variable; a space ends the word unless it is quoted.
    private static string SystemdWord(string word)
    {
        string escaped = word.Replace("%", "%%", StringComparison.Ordinal).Replace("$", "$$", StringComparison.Ordinal);
        bool needsQuotes = escaped.Any(c => char.IsWhiteSpace(c) || c is '"' or '\'' or '\\' or ';');
        return needsQuotes
            ? "\"" + escaped.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal) + "\""
            : escaped;
    }

    // Matches --flag, Directive= and field: names, except in comment lines.
    [GeneratedRegex(
        @"(?<=^(?![ \t]*[#;]).*[\s""'=])--[a-z][a-z0-9-]*|^[A-Z][A-Za-z]*(?=[ \t]*=)|^[a-z][A-Za-z0-9]*(?=[ \t]*:(\s|\z))",
        RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex SetName();
}
