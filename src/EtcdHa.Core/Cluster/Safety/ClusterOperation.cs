namespace EtcdHa.Core.Cluster.Safety;

/// <summary>What a command is about to do to a cluster's hosts. The safety rules allow or refuse a command by this alone.</summary>
internal enum ClusterOperation
{
    /// <summary>Changes nothing that etcd uses: pulls an image, breaks a lock, removes the backup timer.</summary>
    Auxiliary,

    /// <summary>Writes manifests, and everything that they need.</summary>
    Install,

    /// <summary>Copies certificates and kubeadm configurations from the staging folder.</summary>
    CopyFiles,

    /// <summary>As <see cref="CopyFiles"/>, and the operator has asked to replace the hosts' CA.</summary>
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

    /// <summary>Gives a member another name or address.</summary>
    ChangeMember,

    Restore,
}

/// <summary>A command's request to change a cluster.</summary>
/// <param name="Targets">The members that the command is aimed at.</param>
internal sealed record ChangeRequest(ClusterOperation Operation, IReadOnlyList<EtcdMember> Targets)
{
    /// <summary>True if the operator accepts that removing or replacing the member makes an unfinished upgrade final.</summary>
    public bool MayFinishUpgrade { get; init; }

    /// <summary>True if the operator gives up an unfinished CA rotation whose staging folder is lost, and starts another.</summary>
    public bool MayAbandonRotation { get; init; }

    public bool IsAimedAt(EtcdMember member) => Targets.Any(target => target.Name == member.Name);
}
