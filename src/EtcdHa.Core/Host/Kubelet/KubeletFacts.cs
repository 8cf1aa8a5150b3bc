using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>Facts about a host's kubelet, container runtimes and image tools.</summary>
/// <param name="Version">The version from <c>kubelet --version</c>; empty if that failed, null if the kubelet is not installed.</param>
/// <param name="ImageTools">The tools from <see cref="ImageTool.Names"/> that are installed.</param>
internal sealed record KubeletFacts(string? Version, IReadOnlyList<ObservedRuntime> Runtimes, IReadOnlyList<string> ImageTools)
{
    /// <summary>The path of the kubelet binary; null if the kubelet is not installed.</summary>
    public string? Program { get; init; }

    /// <summary>The host name; null if unknown. The kubelet uses this name, in lower case, as its node name.</summary>
    public string? HostName { get; init; }

    /// <summary>The cgroup version, <c>v1</c> or <c>v2</c>; null if unknown.</summary>
    public string? CgroupVersion { get; init; }

    /// <summary>The kubeconfig of a kubelet that belongs to a Kubernetes cluster; null when the kubelet has none.</summary>
    public string? Kubeconfig { get; init; }

    /// <c>answer PROGRAM …</c> runs a program, and fails if it is missing, fails, or takes more than 8 seconds.
    public const string AnswerFunction = """
        answer() {
            command -v "$1" >/dev/null 2>&1 || return 1
            if command -v timeout >/dev/null 2>&1; then timeout 8 "$@" 2>/dev/null; else "$@" 2>/dev/null; fi
        }

        """;

    // The kubelet's path comes from its main unit file, because EtcdHa's drop-in may point to an older binary. containerd's configuration
    // may contain registry passwords, so only the lines about plugins, cgroups, config_path and the sandbox image are printed.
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
        Units = [MemberItems.KubeletUnit, "containerd.service", "cri-docker.service"],
        Needs = [KubernetesNode.KubeconfigQuery],
    };
}
