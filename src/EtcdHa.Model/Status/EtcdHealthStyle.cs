namespace EtcdHa;

/// <summary>The etcdctl API version whose output a health report reproduces.</summary>
public enum EtcdHealthStyle
{
    /// <summary>
    /// <c>ETCDCTL_API=2 etcdctl cluster-health</c>, which the kubeadm guide used up to Kubernetes 1.13: one line per member, then one line
    /// for the cluster.
    /// </summary>
    V2,

    /// <summary><c>ETCDCTL_API=3 etcdctl endpoint health</c>: one line per endpoint.</summary>
    V3,
}
