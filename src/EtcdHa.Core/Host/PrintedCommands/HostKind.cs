using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.PrintedCommands;

/// <summary>What else a member's host does, and therefore which checks and commands apply to it.</summary>
internal sealed class HostKind
{
    private HostKind()
    {
    }

    /// <summary>A host of the kubeadm guide, whose kubelet runs only etcd.</summary>
    public static HostKind Dedicated { get; } = new();

    /// <summary>A control plane node with stacked etcd. Its kubelet, manifests and certificates are kubeadm's.</summary>
    public static HostKind KubernetesNode { get; } = new()
    {
        OwnManifests =
        [
            .. ((string[])["kube-apiserver", "kube-controller-manager", "kube-scheduler"])
                .Select(name => UnixPath.Join(EtcdTopology.DefaultManifestDirectory, name + ".yaml")),
        ],
    };

    /// <summary>A host on which etcd is a systemd service. It may have no kubelet and no container runtime.</summary>
    public static HostKind SystemdMember { get; } = new() { HasStaticPod = false };

    public bool HasStaticPod { get; private init; } = true;

    /// <summary>The other static pods that belong on the host.</summary>
    public IReadOnlyList<string> OwnManifests { get; private init; } = [];

    public static HostKind Of(EtcdTopology topology) => topology.ManagedBy switch
    {
        EtcdManager.Kubeadm => KubernetesNode,
        EtcdManager.Systemd => SystemdMember,
        _ => Dedicated,
    };

    /// <summary>Returns the command that starts etcd without the delay that follows its failures. A running pod is not stopped.</summary>
    /// <param name="unit">The service of a systemd member; null if it is unknown.</param>
    public CommandLine StartCommand(string? unit) => HasStaticPod
        ? ShellSteps.RestartKubelet
        : new($"sudo systemctl restart --no-block {PosixShell.Word(unit ?? "etcd")}", Effect.RestartsEtcd);
}
