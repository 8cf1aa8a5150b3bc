using System.Globalization;

namespace EtcdHa.Core.Host;

/// <summary>Finds a time by which kubeadm had finished setting up a control plane node.</summary>
internal static class KubeadmSetUp
{
    /// <summary>The result is null for an unfinished kubeadm init, and for a node that kubeadm has not set up.</summary>
    /// <remarks>
    /// kubelet.conf names the rotated certificate only after a join, or after the phase kubelet-finalize, which follows upload-config. The
    /// certificates are older, but kubeadm init and the kubelet write them before the namespace kube-system exists.
    /// </remarks>
    public static HostQuery<DateTimeOffset?> Query { get; } = new(
        """
        if [ -f /var/lib/kubelet/kubeadm-flags.env ] && [ -f /etc/kubernetes/admin.conf ] &&
            grep -qs '^ *client-certificate: .*/kubelet-client-current.pem' /etc/kubernetes/kubelet.conf; then
            date -r /etc/kubernetes/kubelet.conf '+kubeadm-set-up|%s'
        fi
        """.ReplaceLineEndings("\n"),
        answer => uint.TryParse(answer.Value("kubeadm-set-up"), CultureInfo.InvariantCulture, out uint seconds) && seconds > 0
            ? DateTimeOffset.FromUnixTimeSeconds(seconds)
            : null);
}
