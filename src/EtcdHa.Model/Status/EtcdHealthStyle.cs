namespace EtcdHa;

/// <summary>The text format of a health report. Each format imitates etcdctl's health output for one etcd API version (v2 or v3).</summary>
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
