namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// The kind of change that a command is about to make to a cluster's hosts. The safety rules know a command only by this value.
/// </summary>
internal enum ClusterOperation
{
    /// <summary>
    /// A command that changes nothing that etcd uses, such as pulling an image, breaking a lock or removing the backup timer.
    /// </summary>
    Auxiliary,

    /// <summary>A command that writes static pod manifests and the files that the manifests depend on.</summary>
    Install,

    /// <summary>Copies certificates and kubeadm configurations from the staging folder.</summary>
    CopyFiles,

    /// <summary>Copies files like <see cref="CopyFiles"/>, and also replaces the hosts' CA at the operator's request.</summary>
    ReplaceFiles,

    ConfigureKubelet,

    /// <summary>Writes the members' endpoints into the API servers' configuration.</summary>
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

    /// <summary>Changes a member's name or address.</summary>
    ChangeMember,

    Restore,
}

/// <summary>A command's request to change a cluster.</summary>
/// <param name="Targets">The members that the command targets.</param>
internal sealed record ChangeRequest(ClusterOperation Operation, IReadOnlyList<EtcdMember> Targets)
{
    /// <summary>Whether the operator accepts that removing or replacing the member makes an unfinished upgrade irreversible.</summary>
    public bool MayFinishUpgrade { get; init; }

    /// <summary>Whether the operator abandons an unfinished CA rotation whose staging folder is lost, and starts a new rotation.</summary>
    public bool MayAbandonRotation { get; init; }

    public bool IsTarget(EtcdMember member) => Targets.Any(target => target.Name == member.Name);
}
