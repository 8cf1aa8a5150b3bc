using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>A program that pulls images, and how it is asked.</summary>
/// <param name="Look">Shell text that prints what there is of <c>$image</c>, ID or digest among it; nothing, or failure: not there.</param>
/// <param name="Pull">Shell text that pulls <c>$image</c>. ctr reads the registry's mirrors from the directory <c>$hosts</c>.</param>
/// <param name="Run">Shell text that runs the program of <c>$image</c> whose words follow, without a network, and with <c>$folder</c> as
/// <c>/restore</c>; null: it runs none but pods.</param>
internal sealed partial record ImageTool(string Name, string Look, string Pull, string? Run)
{
    /// <summary>Shell text that prints what <see cref="QueryScript"/> found, in one line: <c>image|…</c>.</summary>
    public const string TellFound = """
        printf 'image|%s\n' "$(printf '%s' "$found" | tr '\n' ' ')"

        """;

    public const string DockerHub = "docker.io";

    private const string RunByEngine = " run --rm --network none --security-opt label=disable --env ETCDCTL_API=3 --entrypoint ''"
        + " --volume \"$folder:/restore\" \"$image\"";

    /// <summary>The names of all that are known, as they are best tried on a host whose runtime is not known.</summary>
    public static IReadOnlyList<string> Names { get; } = ["crictl", "ctr", "podman", "docker"];

    /// <summary>The best program of those there are: one that puts the image where the kubelet's runtime looks.</summary>
    public static ImageTool? Choose(EtcdContainerRuntime? runtime, string? endpoint, IEnumerable<string> present)
    {
        string? name = Preference(runtime).Concat(Names).FirstOrDefault(present.Contains);
        return name is null ? null : Of(name, endpoint);
    }

    /// <summary>Whether what a program pulls is what the runtime runs.</summary>
    public bool Serves(EtcdContainerRuntime runtime) => Preference(runtime).Contains(Name);

    /// <summary>True for ctr, which bypasses the CRI and so ignores containerd's registry settings.</summary>
    public bool IgnoresRuntimeSettings => Name == "ctr";

    /// <summary>The registry of an image, with its port. It is the first part of the name if that looks like a host.</summary>
    public static string RegistryOf(string image)
    {
        string first = image.Contains('/') ? image.Split('/')[0] : "";
        return first == "localhost" || first.AsSpan().ContainsAny('.', ':') ? first : DockerHub;
    }

    /// <summary>Shell text that sets <c>$image</c>, and <c>$found</c> to what there is of it: empty when there is nothing.</summary>
    public string QueryScript(string image) => $$"""
        image={{PosixShell.Quote(image)}}
        look() { {{Look}}; }
        found=$(look 2>/dev/null) || found=

        """.ReplaceLineEndings("\n");

    /// <summary>What there is of an image; empty when there is nothing.</summary>
    public HostQuery<string> Query(string image) => new(QueryScript(image) + TellFound, answer => answer.Value("image")?.Trim() ?? "");

    /// <summary>The ID or digest in what a look found, <c>sha256:…</c>; null when there is none.</summary>
    public static string? DigestIn(string text) => Digest().Match(text) is { Success: true } digest ? digest.Value : null;

    // podman and CRI-O keep their images in the same store; Docker's is its own, whatever containerd it runs.
    private static string[] Preference(EtcdContainerRuntime? runtime) => runtime switch
    {
        EtcdContainerRuntime.Containerd => ["crictl", "ctr"],
        EtcdContainerRuntime.CriO => ["crictl", "podman"],
        EtcdContainerRuntime.CriDockerd => ["docker", "crictl"],
        EtcdContainerRuntime.Docker => ["docker"],
        _ => [],
    };

    private static ImageTool Of(string name, string? endpoint)
    {
        string crictl = endpoint is null
            ? "crictl"
            : PosixShell.Join("crictl", "--runtime-endpoint", endpoint, "--image-endpoint", endpoint);
        string ctr = endpoint is null ? "ctr -n k8s.io" : PosixShell.Join("ctr", "-a", endpoint["unix://".Length..], "-n", "k8s.io");
        return name switch
        {
            "crictl" => new(name, crictl + " images -q --no-trunc \"$image\"", crictl + " pull \"$image\"", null),
            "ctr" => new(
                name, ctr + " images ls name==\"$image\" | sed 1d", ctr + " images pull ${hosts:+--hosts-dir \"$hosts\"} \"$image\"",
                ctr + " run --rm --env ETCDCTL_API=3 --mount \"type=bind,src=$folder,dst=/restore,options=rbind:rw\""
                    + " \"$image\" \"restore-$$\""),
            "podman" => new(
                name, "podman image inspect --format '{{.Digest}}' \"$image\"", "podman pull \"$image\"", name + RunByEngine),
            _ => new(
                name, "docker image inspect --format '{{range .RepoDigests}}{{.}} {{end}}{{.Id}}' \"$image\"", "docker pull \"$image\"",
                name + RunByEngine),
        };
    }

    [GeneratedRegex("sha256:[0-9a-f]{64}", RegexOptions.CultureInvariant)]
    private static partial Regex Digest();
}
