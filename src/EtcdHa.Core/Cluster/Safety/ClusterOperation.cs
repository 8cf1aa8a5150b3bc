using EtcdHa.Core.Spec.Topology;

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

/// <summary>Describes the change that a command is about to make to a cluster, for the safety checks.</summary>
/// <param name="Targets">The members that the command will change.</param>
internal sealed record ChangeRequest(ClusterOperation Operation, IReadOnlyList<EtcdMember> Targets)
{
    /// <summary>
    /// Whether the operator specified -FinishUpgrade. That switch allows removing or replacing the last member that runs the old etcd
    /// version during an unfinished upgrade. Afterwards, the upgrade can no longer be rolled back.
    /// </summary>
    public bool MayFinishUpgrade { get; init; }

    /// <summary>
    /// Whether the operator allows a new CA rotation to start although an earlier rotation is unfinished. This is needed if the staging
    /// folder of the earlier rotation is lost.
    /// </summary>
    public bool MayAbandonRotation { get; init; }

    /// <summary>Whether a restore stops a running cluster. The topology must then list all of that cluster's members.</summary>
    public bool RollsBack { get; init; }

    /// <summary>The changes that the operator makes to the topology's backup schedule. Only for scheduling backups.</summary>
    public BackupScheduleEdit ScheduleEdit { get; init; } = new();

    /// <summary>Whether the command may run on a read-only cluster.</summary>
    public bool WorksOnReadOnlyCluster { get; init; }

    /// <summary>Whether the command can give the cluster a new host or a new cluster ID.</summary>
    public bool InstallsMembers => Operation is ClusterOperation.Install or ClusterOperation.AddMember or ClusterOperation.RepairMember
        or ClusterOperation.Restore or ClusterOperation.Migrate;

    /// <summary>Returns the backup schedule that the command writes to hosts; null if it writes none.</summary>
    public EtcdBackupScheduleSettings? ScheduleFor(EtcdTopology topology) => Operation switch
    {
        ClusterOperation.ScheduleBackups => ScheduleEdit.ApplyTo(topology.BackupSchedule),
        ClusterOperation.Install or ClusterOperation.Upgrade or ClusterOperation.Restore or ClusterOperation.AddMember
            or ClusterOperation.RemoveMember or ClusterOperation.RepairMember or ClusterOperation.ChangeMember => topology.BackupSchedule,
        _ => null,
    };

    public bool IsTarget(EtcdMember member) => Targets.Any(target => target.Name == member.Name);
}
