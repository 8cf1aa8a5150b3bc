using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// Generates the configuration files of a standalone kubelet. A standalone kubelet runs only static pods and needs no control plane. The
/// files are based on the kubeadm HA etcd guide. For Kubernetes 1.26 and earlier, a systemd drop-in configures the kubelet with
/// command-line flags. For 1.27 and later, the drop-in points the kubelet to a KubeletConfiguration file.
/// </summary>
internal static partial class KubeletFiles
{
    /// <summary>
    /// Returns the text of EtcdHa's systemd drop-in for the kubelet. systemd reads kubeadm's drop-in first, so the text has an empty
    /// <c>ExecStart=</c> line that clears kubeadm's kubelet command line.
    /// </summary>
    public static string DropIn(KubeletOptions options, KubeletSettings settings)
        => $"""
            [Service]
            ExecStart=
            ExecStart={SystemdWord(settings.Program)} {string.Join(' ', Arguments(options, settings).Select(SystemdWord))}
            Restart=always

            """.ReplaceLineEndings("\n");

    /// <summary>Returns the kubelet's command-line arguments, in the same order as the kubeadm HA etcd guide lists them.</summary>
    public static IReadOnlyList<string> Arguments(KubeletOptions options, KubeletSettings settings)
        => settings.HasConfigFile ? ["--config=" + options.ConfigPath] : [.. Flags(options, settings)];

    /// <summary>
    /// Returns a kubelet argument that EtcdHa's systemd drop-in sets. If the running kubelet has this argument, the drop-in is in effect.
    /// </summary>
    public static string IdentifyingArgument(KubeletOptions options, KubeletSettings settings)
        => Arguments(options, settings).First(a => !a.StartsWith("--address", StringComparison.Ordinal));

    public static string Configuration(KubeletOptions options, KubeletSettings settings) => KubeletConfiguration.Write(options, settings);

    /// <summary>
    /// Returns the kubelet settings that would be lost if EtcdHa replaced an existing kubelet drop-in or configuration file with its
    /// generated files.
    /// </summary>
    /// <param name="old">The text of an existing drop-in or KubeletConfiguration.</param>
    /// <returns>The names of flags, directives and fields. Values are never returned, because they may be secrets.</returns>
    public static IEnumerable<string> DroppedSettings(string old, KubeletOptions options, KubeletSettings settings)
    {
        // Compare setting names without hyphens and case, so that a kubelet flag (--cgroup-driver) matches the equivalent
        // KubeletConfiguration field (cgroupDriver).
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

        // Omit --cgroup-driver only if the driver is cgroupfs and the systemd drop-in has the format for Kubernetes 1.13. The kubeadm HA
        // etcd guide for 1.13 does not use this flag, and cgroupfs is the kubelet's default driver.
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

    // Escapes and quotes one word of a systemd command line. In a unit file, % starts a specifier, $ starts a variable, and an unquoted
    // space ends the word (systemd.service(5)).
    private static string SystemdWord(string word)
    {
        string escaped = word.Replace("%", "%%", StringComparison.Ordinal).Replace("$", "$$", StringComparison.Ordinal);
        bool needsQuotes = escaped.Any(c => char.IsWhiteSpace(c) || c is '"' or '\'' or '\\' or ';');
        return needsQuotes
            ? "\"" + escaped.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal) + "\""
            : escaped;
    }

    // Matches the name of a kubelet setting: a command-line flag (--flag), a systemd directive (Directive=) or a YAML field (field:). Names
    // in comment lines do not match.
    [GeneratedRegex(
        @"(?<=^(?![ \t]*[#;]).*[\s""'=])--[a-z][a-z0-9-]*|^[A-Z][A-Za-z]*(?=[ \t]*=)|^[a-z][A-Za-z0-9]*(?=[ \t]*:(\s|\z))",
        RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex SetName();
}
