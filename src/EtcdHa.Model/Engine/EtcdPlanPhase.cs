namespace EtcdHa;

/// <summary>The phases of an installation, in the order in which a plan runs them.</summary>
public enum EtcdPlanPhase
{
    /// <summary>Writes the topology, configurations and certificates to the staging folder.</summary>
    Workstation,

    /// <summary>
    /// Configures the kubelet as the service manager for etcd: writes the drop-in and configuration, and restarts the kubelet.
    /// </summary>
    Kubelet,

    /// <summary>Copies kubeadmcfg.yaml and the pki directory to the hosts.</summary>
    Files,

    /// <summary>Installs the script and the systemd timer of the topology's backup schedule.</summary>
    BackupTimer,

    /// <summary>Creates the data directory and the static pod manifest, which starts etcd.</summary>
    StaticPod,
}
