# shellcheck shell=sh
# Prints the times at which kubeadm is known to have finished on this node. KubeadmSetUp.cs explains the evidence.

flags=/var/lib/kubelet/kubeadm-flags.env kubeconfig=/etc/kubernetes/kubelet.conf
if [ -f $flags ] && [ -f /etc/kubernetes/admin.conf ]; then
    # shellcheck disable=SC3013
    if grep -qs '^ *client-certificate: .*/kubelet-client-current.pem' $kubeconfig || [ $kubeconfig -nt $flags ]; then
        date -r $kubeconfig '+kubeadm-set-up|%s'
    fi
    set -- /var/lib/kubelet/pki/kubelet-client-[0-9]*.pem
    [ $# -lt 2 ] || date -r "$2" '+kubeadm-set-up|%s'
fi
