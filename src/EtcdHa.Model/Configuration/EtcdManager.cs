namespace EtcdHa;

/// <summary>The tool that installs, starts and upgrades a cluster's members.</summary>
public enum EtcdManager
{
    /// <summary>The members run as static pods on their own hosts.</summary>
    EtcdHa,

    /// <summary>The members run on Kubernetes nodes (stacked etcd). EtcdHa can stop, start, repair and restore them.</summary>
    Kubeadm,

    /// <summary>The members run as systemd services, or are started by another program. EtcdHa uses only etcd's API.</summary>
    Systemd,
}
