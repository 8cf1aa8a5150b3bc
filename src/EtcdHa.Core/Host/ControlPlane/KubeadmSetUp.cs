using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.ControlPlane;

/// <summary>Finds a time by which kubeadm had finished setting up a control plane node.</summary>
internal static class KubeadmSetUp
{
    /// <summary>The result is null for an unfinished kubeadm init, and for a node that kubeadm has not set up.</summary>
    /// <remarks>
    /// kubeadm init writes kubelet.conf and the kubelet's first certificate before the namespace kube-system exists, so these alone show
    /// nothing. kubelet.conf names the rotated certificate only after a join, or after the phase kubelet-finalize, which follows
    /// upload-config. It is newer than the kubelet's flags if it was replaced later. A second certificate needs a working cluster.
    /// </remarks>
    public static HostQuery<DateTimeOffset?> Query { get; } = new(
        ShellScript.Load("kubeadm-set-up.sh"),
        answer => answer.Values("kubeadm-set-up").Select(RemoteAnswer.ParseTime).Where(time => time > DateTimeOffset.UnixEpoch).Min());
}
