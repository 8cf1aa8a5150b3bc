namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// The kind of change that a command is about to make to a cluster's hosts. The safety checks use this value, not the cmdlet's name, to
/// decide whether the command may run.
/// </summary>
internal enum ClusterOperation
{
    /// <summary>
    /// A command that changes nothing that etcd uses, such as pulling an image, breaking a lock or removing the backup timer.
    /// </summary>
    Auxiliary,

    /// <summary>A command that writes static pod manifests and the files that the manifests depend on.</summary>
    Install,

    /// <summary>A command that copies certificates and kubeadm configurations from the staging folder to the hosts.</summary>
    CopyFiles,

    /// <summary>
    /// A command that copies certificates and kubeadm configurations to the hosts, and also replaces the hosts' existing CA certificate at
    /// the operator's request.
    /// </summary>
    ReplaceFiles,

    ConfigureKubelet,

    /// <summary>A command that writes the members' client URLs into the configuration of the Kubernetes API servers.</summary>
    ConfigureClients,

    ScheduleBackups,

    /// <summary>
    /// A command that starts or restarts members without changing their manifests, or that runs maintenance through etcd's API.
    /// </summary>
    Operate,

    /// <summary>A command that stops or uninstalls individual members.</summary>
    Stop,

    UninstallCluster,
    RenewCertificates,
    RotateCa,
    Upgrade,
    AddMember,
    RemoveMember,
    RepairMember,

    /// <summary>A command that changes a member's name or address.</summary>
    ChangeMember,

    Restore,

    /// <summary>A command that moves a read-only cluster to new hosts. It checks etcd's member list itself.</summary>
    Migrate,
}
