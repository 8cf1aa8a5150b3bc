using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>Detects a kubelet that belongs to a Kubernetes cluster.</summary>
internal static class KubernetesNode
{
    private static string Script => ShellScript.Load("kubernetes-node.sh");

    /// <summary>The result is the path; null if the kubelet has no kubeconfig or the file does not exist.</summary>
    public static HostQuery<string?> KubeconfigQuery { get; } = new(Script, answer => answer.Value("kubeconfig"))
    {
        Units = [MemberItems.KubeletUnit],
    };

    /// <summary>
    /// The drop-in that makes the kubelet ignore the kubeconfig that kubeadm has written; null if there is none. The guide's drop-in does
    /// that after <c>kubeadm init</c> or <c>kubeadm join</c> on an etcd host.
    /// </summary>
    public static HostQuery<string?> OverridingDropInQuery { get; } = new(
        """
        [ -e /etc/kubernetes/kubelet.conf ] || [ -e /etc/kubernetes/bootstrap-kubelet.conf ] || exit 0
        for file in /usr/lib/systemd/system/kubelet.service.d/*.conf /etc/systemd/system/kubelet.service.d/*.conf; do
            if mentions "$file" ExecStart=/ && ! mentions "$file" kubeconfig; then printf 'overriding-drop-in|%s\n' "$file"; fi
        done
        """.ReplaceLineEndings("\n"),
        answer => answer.Of(KubeconfigQuery) is null ? answer.Values("overriding-drop-in").LastOrDefault() : null)
    {
        Needs = [KubeconfigQuery],
    };

    public static EtcdHostException? Refusal(string hostName, EtcdMember member, string? kubeconfig)
        => kubeconfig is null ? null : new(EtcdError.KubeletBelongsToCluster, hostName, kubeconfig) { Subject = member };
}
