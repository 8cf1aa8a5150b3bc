namespace EtcdHa;

/// <summary>The phases of an installation, in the order in which a plan runs them.</summary>
public enum EtcdComponent
{
    /// <summary>
    /// The installation phase that writes the topology, the kubeadm configurations and the certificates to the staging folder.
    /// </summary>
    StagingFolder,

    /// <summary>
    /// The part of an installation that sets up the kubelet to run etcd. It writes the kubelet's systemd drop-in and configuration file,
    /// and restarts the kubelet.
    /// </summary>
    Kubelet,

    /// <summary>Copies kubeadmcfg.yaml and the pki directory to the hosts.</summary>
    Files,

    /// <summary>Installs the script and the systemd timer of the topology's backup schedule.</summary>
    BackupTimer,

    /// <summary>
    /// The installation phase that creates etcd's data directory and static pod manifest on the hosts. The kubelet then starts etcd.
    /// </summary>
    StaticPod,
}
