namespace EtcdHa.Core.Cluster.Rules;

/// <summary>The kind of change that a command makes. The safety rules decide by this value, not by the cmdlet's name.</summary>
internal enum ClusterOperation
{
    /// <summary>Changes nothing that etcd uses, such as pulling an image, breaking a lock or removing the backup timer.</summary>
    Auxiliary,

    /// <summary>Writes manifests and the files that they depend on.</summary>
    Install,

    /// <summary>Copies certificates and kubeadm configurations to the hosts.</summary>
    CopyFiles,

    /// <summary>Like <c>CopyFiles</c>, but also replaces the hosts' CA certificate.</summary>
    ReplaceFiles,

    ConfigureKubelet,

    /// <summary>Writes the members' client URLs into the configuration of the API servers.</summary>
    ConfigureClients,

    ScheduleBackups,

    /// <summary>Starts or restarts members without changing their manifests, or runs maintenance through etcd's API.</summary>
    Operate,

    /// <summary>Stops or uninstalls individual members.</summary>
    Stop,

    UninstallCluster,
    RenewCertificates,
    RotateCa,
    Upgrade,
    AddMember,
    RemoveMember,
    RepairMember,

    /// <summary>Changes a member's name or address.</summary>
    ChangeMember,

    Restore,

    /// <summary>Moves a cluster that another tool manages to new hosts. The procedure checks etcd's member list itself.</summary>
    Migrate,
}
