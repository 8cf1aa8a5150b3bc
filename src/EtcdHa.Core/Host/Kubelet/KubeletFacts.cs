using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>What a host tells of its kubelet, its container runtimes and its programs for images.</summary>
/// <param name="Version">What <c>kubelet --version</c> said; empty when it did not tell, null when there is no program.</param>
/// <param name="ImageTools">Those of <see cref="ImageTool.Names"/> that are there.</param>
internal sealed record KubeletFacts(string? Version, IReadOnlyList<ObservedRuntime> Runtimes, IReadOnlyList<string> ImageTools)
{
    /// <summary>Where the kubelet's program is; null when there is none.</summary>
    public string? Program { get; init; }

    /// <summary>The host's name, of which the kubelet makes the node's in lower case; null when it did not tell.</summary>
    public string? HostName { get; init; }

    /// <summary><c>v1</c> or <c>v2</c>; null when it did not tell.</summary>
    public string? CgroupVersion { get; init; }

    /// <summary>The kubeconfig of a kubelet that belongs to a Kubernetes cluster; null when the kubelet has none.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary><c>answer PROGRAM …</c> runs a program that may hang: then it is as good as one that does not tell.</summary>
    public const string AnswerFunction = """
        answer() {
            command -v "$1" >/dev/null 2>&1 || return 1
            if command -v timeout >/dev/null 2>&1; then timeout 8 "$@" 2>/dev/null; else "$@" 2>/dev/null; fi
        }

        """;

    // The kubelet is the program that its unit's own file starts: our drop-in names the one of before. Of containerd's configuration,
    // which may hold passwords of registries, only the lines about plugins, cgroups, config_path and the sandbox image leave the host.
    // containerd itself reads it: imports, defaults and older forms. started_with UNIT OPTION prints an option of a running unit.
    private static string Script => AnswerFunction + ShellScript.Load("kubelet-facts.sh");

    public static HostQuery<KubeletFacts> Query { get; } = new(
        Script + $$"""
            for tool in {{PosixShell.Join(ImageTool.Names)}}; do
                if command -v "$tool" >/dev/null 2>&1; then printf 'tool|%s\n' "$tool"; fi
            done
            """.ReplaceLineEndings("\n"),
        answer => new(answer.Value("kubelet"), RuntimeFacts.Read(answer.Text), answer.Values("tool"))
        {
            Program = answer.Value("kubelet-program"),
            HostName = answer.Value("host-name"),
            CgroupVersion = answer.Value("cgroup"),
            Kubeconfig = answer.Of(KubernetesNode.KubeconfigQuery),
        })
    {
        Needs = [KubernetesNode.KubeconfigQuery],
    };
}
