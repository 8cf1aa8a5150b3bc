using System.Text.RegularExpressions;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>A tool that pulls container images, such as crictl, and the shell commands that invoke it.</summary>
/// <param name="Inspect">The shell command that prints details of the image named in <c>$image</c>, including its ID or digest. If the host
/// lacks the image, the command prints nothing, or fails with an error that says so.</param>
/// <param name="Pull">The shell command that pulls the image named in <c>$image</c>. For ctr, <c>$hosts</c> names the directory that
/// configures the registry's mirrors.</param>
/// <param name="Run">The start of a shell command that runs a program in a container of the image <c>$image</c>. The container has no
/// network, and works in the host directory <c>$folder</c>, which is mounted at <c>/work</c>. ctr needs a name in <c>$container</c>. Null
/// if the tool can run only pods, not single containers.</param>
internal sealed partial record ImageTool(string Name, string Inspect, string Pull, string? Run)
{
    /// <summary>
    /// Prints <c>$found</c> as one line that starts with <c>image|</c>, or else <c>$failure</c> after <c>image-error|</c>. Must run after
    /// <see cref="QueryScript"/>.
    /// </summary>
    public const string PrintFound = """
        printf 'image%s|%s\n' "${failure:+-error}" "$(printf '%s' "$found$failure" | tr '\n' ' ')"

        """;

    public const string DockerHub = "docker.io";

    private const string RunByEngine = " run --rm --network none --security-opt label=disable --env ETCDCTL_API=3 --entrypoint ''"
        + " --user 0:0 --volume \"$folder:/work\" --workdir /work \"$image\"";

    /// <summary>If the host's runtime is unknown, the tools are tried in this order.</summary>
    public static IReadOnlyList<string> Names { get; } = ["crictl", "ctr", "podman", "docker"];

    /// <summary>Prefers a tool that shares the runtime's image store. Null if the host has no supported tool.</summary>
    public static ImageTool? Choose(EtcdContainerRuntime? runtime, string? endpoint, IEnumerable<string> present)
    {
        string? name = Preference(runtime).Concat(Names).FirstOrDefault(present.Contains);
        return name is null ? null : Create(name, endpoint);
    }

    public bool SharesStoreWith(EtcdContainerRuntime runtime) => Preference(runtime).Contains(Name);

    /// <summary>ctr bypasses the CRI, and with it containerd's registry settings.</summary>
    public bool IgnoresRuntimeSettings => Name == "ctr";

    /// <summary>Includes the port. The registry is Docker Hub unless the part before the first slash looks like a host name.</summary>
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
    /// Sets <c>$image</c>, and stores the image's details in <c>$found</c>. If the tool could not find out, <c>$failure</c> has its last
    /// error. Both are empty if the host lacks the image. <c>inspect_image</c> repeats the query.
    /// </summary>
    /// <remarks>The tools have the same exit code for an absent image and a runtime that does not answer.</remarks>
    public string QueryScript(string image) => $$"""
        image={{PosixShell.Quote(IgnoresRuntimeSettings ? CanonicalName(image) : image)}}
        inspect_image() {
            found= failure=
            reply=$({ details=$({{Inspect}}) && printf 'inspected|%s' "$details"; } 2>&1) || :
            case $reply in
                *'inspected|'*) found=${reply##*'inspected|'} ;;
                *[Nn]'o such image'* | *'image not known'*) ;;
                *) failure=$(printf '%s\n' "${reply:-no message}" | tail -n 1) ;;
            esac
        }
        inspect_image

        """.ReplaceLineEndings("\n");

    /// <summary>The result is the image's details; empty if the host lacks the image, and null if the tool could not find out.</summary>
    public HostQuery<string?> Query(string image) => new(QueryScript(image) + PrintFound, answer => answer.Value("image")?.Trim());

    /// <summary>
    /// The <c>sha256:…</c> value in a tool's output; null if there is none. crictl reports the image's ID, and the other tools usually
    /// the digest of a manifest, so only values from the same tool can be compared.
    /// </summary>
    public static string? DigestIn(string text)
        => Digest().Match(text) is { Success: true } digest ? "sha256:" + digest.Groups["hex"].Value : null;

    // The tools that share the runtime's image store, best first. Docker does not share containerd's store, although it runs on containerd.
    private static string[] Preference(EtcdContainerRuntime? runtime) => runtime switch
    {
        EtcdContainerRuntime.Containerd => ["crictl", "ctr"],
        EtcdContainerRuntime.CriO => ["crictl", "podman"],
        EtcdContainerRuntime.CriDockerd => ["docker", "crictl"],
        EtcdContainerRuntime.Docker => ["docker"],
        _ => [],
    };

    private static ImageTool Create(string name, string? endpoint)
    {
        string crictl = endpoint is null
            ? "crictl"
            : PosixShell.Join("crictl", "--runtime-endpoint", endpoint, "--image-endpoint", endpoint);
        string ctr = endpoint is null ? "ctr -n k8s.io" : PosixShell.Join("ctr", "-a", endpoint["unix://".Length..], "-n", "k8s.io");
        return name switch
        {
            // "crictl images" would list all images, because containerd ignores its filter.
            "crictl" => new(name, crictl + " inspecti --quiet --output table \"$image\"", crictl + " pull \"$image\"", null),
            "ctr" => new(
                name, $"list=$({ctr} images ls name==\"$image\") && printf '%s\\n' \"$list\" | sed 1d",
                ctr + " images pull ${hosts:+--hosts-dir \"$hosts\"} \"$image\"",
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

    // CRI-O's IDs have no prefix.
    [GeneratedRegex("(sha256:|ID: )(?<hex>[0-9a-f]{64})", RegexOptions.CultureInvariant)]
    private static partial Regex Digest();
}
