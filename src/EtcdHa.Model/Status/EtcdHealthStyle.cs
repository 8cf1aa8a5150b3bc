namespace EtcdHa;

/// <summary>The etcdctl API version whose output a health report reproduces.</summary>
public enum EtcdHealthStyle
{
    /// <summary>
    /// The output of <c>ETCDCTL_API=2 etcdctl cluster-health</c>, which has one line per member and then one line for the cluster. The
    /// kubeadm HA etcd guide used this command up to Kubernetes 1.13.
    /// </summary>
    V2,

    /// <summary>The output of <c>ETCDCTL_API=3 etcdctl endpoint health</c>, which has one line per endpoint.</summary>
    V3,
}
