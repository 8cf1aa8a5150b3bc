namespace EtcdHa.Core.Cluster.Safety;

/// <summary>
/// The kind of change that a command is about to make to a cluster's hosts. The safety rules know a command only by this value.
/// </summary>
internal enum ClusterOperation
{
    /// <summary>Changes nothing that etcd uses: pulls an image, breaks a lock, removes the backup timer.</summary>
    Auxiliary,

    /// <summary>Writes manifests, and everything that they need.</summary>
    Install,

    /// <summary>Copies certificates and kubeadm configurations from the staging folder.</summary>
    CopyFiles,

    /// <summary>Copies files like <see cref="CopyFiles"/>, and also replaces the hosts' CA at the operator's request.</summary>
    ReplaceFiles,

    ConfigureKubelet,

    /// <summary>Writes the members' endpoints into the API servers' configuration.</summary>
    ConfigureClients,

    ScheduleBackups,

    /// <summary>Starts or restarts members with the manifests that they have, or runs maintenance through etcd's API.</summary>
    Operate,

    /// <summary>Stops or uninstalls some members.</summary>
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
