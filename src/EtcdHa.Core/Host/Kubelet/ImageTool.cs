using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// A command-line tool that can pull container images, such as crictl, together with the shell commands that invoke the tool.
/// </summary>
/// <param name="Inspect">The shell command that prints details of the image named in <c>$image</c>, including its ID or digest. If the host
/// lacks the image, the command prints nothing or fails.</param>
/// <param name="Pull">The shell command that pulls the image named in <c>$image</c>. For ctr, <c>$hosts</c> names the directory that
/// configures the registry's mirrors.</param>
/// <param name="Run">The start of a shell command that runs a program in a container of the image <c>$image</c>. The container has no
/// network, and works in the host directory <c>$folder</c>, which is mounted at <c>/work</c>. ctr needs a name in <c>$container</c>. Null
/// if the tool can run only pods, not single containers.</param>
internal sealed partial record ImageTool(string Name, string Inspect, string Pull, string? Run)
{
    /// <summary>
    /// A shell command that prints the details of a container image as one line that starts with <c>image|</c>. The command must run after
    /// <see cref="QueryScript"/>, which stores the details in <c>$found</c>.
    /// </summary>
    public const string PrintFound = """
        printf 'image|%s\n' "$(printf '%s' "$found" | tr '\n' ' ')"

        """;

    public const string DockerHub = "docker.io";

    private const string RunByEngine = " run --rm --network none --security-opt label=disable --env ETCDCTL_API=3 --entrypoint ''"
        + " --user 0:0 --volume \"$folder:/work\" --workdir /work \"$image\"";

    /// <summary>
    /// The command-line tools that EtcdHa can use to pull container images. If a host's container runtime is unknown, the tools are tried
    /// in this order.
    /// </summary>
    public static IReadOnlyList<string> Names { get; } = ["crictl", "ctr", "podman", "docker"];

    /// <summary>
    /// Chooses the command-line tool with which to pull container images on a host. A tool is preferred if it uses the same image store as
    /// the kubelet's container runtime. Returns null if the host has no supported tool.
    /// </summary>
    public static ImageTool? Choose(EtcdContainerRuntime? runtime, string? endpoint, IEnumerable<string> present)
    {
        string? name = Preference(runtime).Concat(Names).FirstOrDefault(present.Contains);
        return name is null ? null : Of(name, endpoint);
    }

    /// <summary>Checks whether this tool pulls container images into the image store that the given container runtime uses.</summary>
    public bool SharesStoreWith(EtcdContainerRuntime runtime) => Preference(runtime).Contains(Name);

    /// <summary>
    /// Whether this tool ignores containerd's registry settings when it pulls an image. This is true only for ctr, because ctr bypasses the
    /// CRI.
    /// </summary>
    public bool IgnoresRuntimeSettings => Name == "ctr";

    /// <summary>
    /// Returns the registry of a container image, including the registry's port. If the part of the image name before the first slash looks
    /// like a host name, that part is the registry. Otherwise the registry is Docker Hub.
    /// </summary>
    public static string RegistryOf(string image)
    {
        string first = image.Contains('/') ? image.Split('/')[0] : "";
        return first == "localhost" || first.AsSpan().ContainsAny('.', ':') ? first : DockerHub;
    }

    /// <summary>
    /// Returns the name under which containerd stores an image that the kubelet has pulled: with a registry, and without a tag if it has a
    /// digest. ctr looks names up literally.
    /// </summary>
    public static string CanonicalName(string image)
    {
        if (RegistryOf(image) == DockerHub && !image.StartsWith(DockerHub + "/", StringComparison.Ordinal))
        {
            image = $"{DockerHub}/{(image.Contains('/') ? "" : "library/")}{image}";
        }

        return TagBeforeDigest().Replace(image, "@");
    }

    /// <summary>
    /// Returns a script that inspects a container image. The script stores the image name in <c>$image</c> and the image's details in
    /// <c>$found</c>, which is empty if the host lacks the image.
    /// </summary>
    public string QueryScript(string image) => $$"""
        image={{PosixShell.Quote(image)}}
        inspect_image() { {{Inspect}}; }
        found=$(inspect_image 2>/dev/null) || found=

        """.ReplaceLineEndings("\n");

    /// <summary>
    /// Returns a query that reads the details of a container image on a host. The query yields an empty string if the host lacks the image.
    /// </summary>
    public HostQuery<string> Query(string image) => new(QueryScript(image) + PrintFound, answer => answer.Value("image")?.Trim() ?? "");

    /// <summary>
    /// Extracts a container image's <c>sha256:…</c> ID or digest from the output of a tool such as crictl. Returns null if the output
    /// contains neither.
    /// </summary>
    public static string? DigestIn(string text) => Digest().Match(text) is { Success: true } digest ? digest.Value : null;

    // Returns the command-line tools that use the same image store as a container runtime, in order of preference. podman shares the image
    // store of CRI-O. Docker does not share the image store of containerd, even though Docker runs on containerd.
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
                ctr + " run --rm --env ETCDCTL_API=3 --mount \"type=bind,src=$folder,dst=/work,options=rbind:rw\""
                    + " --cwd /work \"$image\" \"$container\""),
            "podman" => new(
                name, "podman image inspect --format '{{.Digest}}' \"$image\"", "podman pull \"$image\"", name + RunByEngine),
            _ => new(
                name, "docker image inspect --format '{{range .RepoDigests}}{{.}} {{end}}{{.Id}}' \"$image\"", "docker pull \"$image\"",
                name + RunByEngine),
        };
    }

    [GeneratedRegex(":[^/:@]+@", RegexOptions.CultureInvariant)]
    private static partial Regex TagBeforeDigest();

    [GeneratedRegex("sha256:[0-9a-f]{64}", RegexOptions.CultureInvariant)]
    private static partial Regex Digest();
}
