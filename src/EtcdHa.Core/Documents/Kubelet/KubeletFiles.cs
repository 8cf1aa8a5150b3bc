using System.Text.RegularExpressions;

namespace EtcdHa.Core.Documents.Kubelet;

/// <summary>
/// The files of the documented page's first step: a kubelet that runs static pods and nothing else, before any control plane exists. Up to
/// Kubernetes 1.26 the page has a drop-in with flags only, since 1.27 a drop-in and a KubeletConfiguration.
/// </summary>
internal static partial class KubeletFiles
{
    /// <summary>The systemd drop-in. The empty <c>ExecStart=</c> discards the command line of kubeadm's, which sorts before it.</summary>
    public static string DropIn(KubeletOptions options, KubeletSettings settings)
        => $"""
            [Service]
            ExecStart=
            ExecStart={SystemdWord(settings.Program)} {string.Join(' ', Arguments(options, settings).Select(SystemdWord))}
            Restart=always

            """.ReplaceLineEndings("\n");

    /// <summary>The kubelet's arguments in the page's order.</summary>
    public static IReadOnlyList<string> Arguments(KubeletOptions options, KubeletSettings settings)
        => settings.HasConfigFile ? ["--config=" + options.ConfigPath] : [.. Flags(options, settings)];

    /// <summary>The argument that proves the drop-in is in force.</summary>
    public static string IdentifyingArgument(KubeletOptions options, KubeletSettings settings)
        => Arguments(options, settings).First(a => !a.StartsWith("--address", StringComparison.Ordinal));

    public static string Configuration(KubeletOptions options, KubeletSettings settings) => KubeletConfiguration.Write(options, settings);

    /// <summary>What a file that somebody wrote sets, and the new ones do not.</summary>
    /// <param name="old">A drop-in or a KubeletConfiguration.</param>
    /// <returns>Names of flags, directives and fields, never their values: these may be secrets.</returns>
    public static IEnumerable<string> Lost(string old, KubeletOptions options, KubeletSettings settings)
    {
        // A flag and the field that took its place differ in spelling only, but for these.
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

        // The first page says nothing of the driver: the kubelet's default is cgroupfs.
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

    // --flag, Directive= and field: of lines that are no comments.
    [GeneratedRegex(
        @"(?<=^(?![ \t]*[#;]).*[\s""'=])--[a-z][a-z0-9-]*|^[A-Z][A-Za-z]*(?=[ \t]*=)|^[a-z][A-Za-z0-9]*(?=[ \t]*:(\s|\z))",
        RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex SetName();
}
