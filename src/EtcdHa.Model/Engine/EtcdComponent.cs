namespace EtcdHa;

/// <summary>The parts of an installation, in the order in which they are installed.</summary>
public enum EtcdComponent
{
    /// <summary>The topology, the kubeadm configurations and the certificates on the workstation.</summary>
    StagingFolder,

    /// <summary>The kubelet's systemd drop-in and configuration file.</summary>
    Kubelet,

    /// <summary>kubeadmcfg.yaml and the pki directory on a host.</summary>
    Files,

    /// <summary>The script and the systemd timer of the topology's backup schedule.</summary>
    BackupTimer,

    /// <summary>etcd's data directory and static pod manifest.</summary>
    StaticPod,
}
