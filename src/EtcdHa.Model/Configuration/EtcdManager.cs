namespace EtcdHa;

/// <summary>The tool that installs, starts and upgrades a cluster's members. EtcdHa changes only the clusters that it manages.</summary>
public enum EtcdManager
{
    /// <summary>The members run as static pods on their own hosts.</summary>
    EtcdHa,

    /// <summary>The members run on Kubernetes nodes (stacked etcd). The cluster is read-only.</summary>
    Kubeadm,

    /// <summary>The members run as systemd services, or are started by another program. The cluster is read-only.</summary>
    Systemd,
}
