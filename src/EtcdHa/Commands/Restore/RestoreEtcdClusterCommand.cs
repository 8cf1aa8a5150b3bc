using System.Security;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>
/// Restores a cluster from a backup or a surviving member. Also rolls back a running cluster.
/// </summary>
/// <remarks>
/// <para>A restore is the last resort, because it loses everything that was written after the snapshot was taken. Run
/// Get-EtcdCluster first to compare the ways to recover the cluster. The plan states what will be lost.</para>
/// <para>The data comes from -BackupPath or from -FromMember. By default, the cmdlet restores a cluster that has lost its quorum.
/// With -Rollback, it replaces the data of a running cluster. With -SingleMember, it brings back the only survivor. With -Destination
/// instead of a topology, it rebuilds a cluster from a backup alone. For a rehearsal, use New-EtcdDrillCluster.</para>
/// <para>Without -Rollback, the cmdlet refuses to restore a cluster that still has a quorum, or that could regain a quorum because enough
/// members still have their data. The cmdlet also refuses if a member's host is unreachable, unless you name that member with -LostMember.
/// The reason is that an old member on that host must never contact the restored cluster.</para>
/// <para>Before its first change, the cmdlet contacts every other peer that the snapshot, the topology or a host's data names. If one still
/// serves this cluster, the cmdlet refuses. If one does not answer, name its address with -LostMember, unless the cluster has removed it.
/// If the cmdlet refuses for lack of such a confirmation, the error lists all that are missing.</para>
/// <para>If you omit -Topology, the cmdlet uses the file etcd.yaml in the -Destination folder. If that file does not exist, the cmdlet
/// creates it from the topology in the backup. If the staging folder has no CA, the cmdlet uses the old CA with the key from -CaKeyPath.
/// Without that key, the cmdlet creates a new CA, and copies the new client certificate to the control plane hosts.</para>
/// <para>Whoever can write the backup storage can change the topology in a backup. The cmdlet therefore connects to its hosts only after
/// you have confirmed or named them. Until then, -WhatIf lists them and contacts none. The plan shows every setting and every further CA
/// from the backup. Of the SSH settings, the cmdlet takes only the host, the user and the port. Your OpenSSH configuration supplies the
/// rest, such as a key or a jump host.</para>
/// <para>Before its first change, the cmdlet checks the snapshot, the etcd version, the quota, the certificates, the restore tool and the
/// disk space. It also compares the encryption keys that the snapshot needs with those of the API servers. Snapshots may be compressed
/// with gzip, zstd or zip.</para>
/// <para>The plan of a rollback counts the keys that it deletes, brings back and changes, by Kubernetes resource type. The cmdlet compares
/// the revisions of the keys, and reads no values from the cluster. If the count fails or takes more than 30 seconds, the plan says so, and
/// the rollback can still run. With -FromMember, that member must be running, and it is compared with one other member.</para>
/// <para>All members get the topology's etcd version, and the plan names each change of version. Stacked members keep their own. Stacked
/// members, and members whose peers have a separate CA, also keep the certificates and the kubelet settings on their hosts.</para>
/// <para>On every host, the cmdlet restores the snapshot into a new directory next to the old data, using the restore tool in the member's
/// etcd image. When all hosts have the restored data, the cmdlet
/// stops the old members and renames their data directories. It then starts all members with a new initial-cluster-token.</para>
/// <para>Finally, the cmdlet verifies that the member list is correct, all members have the same data, no alarm is active, and each member
/// accepts a write.</para>
/// <para>With -FromMember, the cmdlet stops the surviving member and verifies a copy of that member's data on the workstation. The copy
/// temporarily needs disk space in the staging folder.</para>
/// <para>The cmdlet raises the etcd revision of the restored data to a 14-digit number that is based on the workstation's clock. Clients
/// that watch etcd keys therefore never see the revision decrease, even if you restore the same snapshot twice.</para>
/// <para>Kubernetes components must be restarted, because their caches hold data from before the restore. The cmdlet restarts the API
/// servers on the topology's control plane hosts, one at a time, as Update-EtcdExternalConfig -Restart does. If an API server fails to
/// restart, the etcd restore stays in effect, and an error names the API servers that still need a restart. The cmdlet also restarts the
/// controller managers and schedulers on those hosts. You must restart the kubelets and operators yourself, as a warning shows.</para>
/// <para>To resume an interrupted restore, run the same command again. Get-EtcdCluster shows that command, and how to abandon the restore
/// instead. Without a topology, add -Destination. On another workstation, first import the cluster with Import-EtcdCluster.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdClusterRestore. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_DisasterRecovery and about_EtcdHa_DataLossRollback.</para>
/// </remarks>
/// <example>
/// <summary>Restore from a snapshot after all hosts were reinstalled</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -BackupPath ./prod-2026-12-23.db -ClusterName prod</code>
/// <para>Prompts for confirmation and finishes when all members are healthy with the data of the snapshot.</para>
/// </example>
/// <example>
/// <summary>Restore the newest backup in a folder</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -BackupPath ./backups -ClusterName prod</code>
/// <para>Chooses the backup with the cluster's newest data. The restore records the new cluster ID in etcd.yaml.</para>
/// </example>
/// <example>
/// <summary>Restore from the only member that still has its data</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -FromMember infra0 -ClusterName prod -LostMember infra2</code>
/// <para>Restores the cluster from the data of infra0. The host of infra2 is lost. When you have a replacement host, add infra2 again with
/// Repair-EtcdMember.</para>
/// </example>
/// <example>
/// <summary>Roll back a running cluster</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -BackupPath ./backups -ClusterName prod -Rollback</code>
/// <para>Saves a snapshot of the current data, and then replaces the data with the newest backup in the folder.</para>
/// </example>
/// <example>
/// <summary>Rebuild a cluster from a backup folder alone</summary>
/// <code>Restore-EtcdCluster -BackupPath ./backups -ClusterName prod -Address infra0=10.0.1.6, infra1=10.0.1.7, infra2=10.0.1.8</code>
/// <para>Asks about the other hosts that the backup names. Then creates etcd.yaml and a staging folder with a new CA, and points the API
/// servers at the new hosts.</para>
/// </example>
/// <example>
/// <summary>Bring back the only survivor</summary>
/// <code>Restore-EtcdCluster ./etcd.yaml -FromMember infra0 -SingleMember -LostMember infra1, infra2 -ClusterName prod</code>
/// <para>Restores infra0 as a cluster of one member. Add members afterwards with Add-EtcdMember.</para>
/// </example>
[Cmdlet(
    VerbsData.Restore, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = BackupSet)]
[OutputType(typeof(EtcdOperation))]
public sealed class RestoreEtcdClusterCommand : RestoreCommand
{
    /// <summary>
    /// The topology of the cluster, or the path of its file. You can omit the topology if you restore a backup that contains one.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ParameterSetName = BackupSet)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = nameof(FromMember))]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The surviving member whose data is restored on all members.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(FromMember))]
    [ValidateNotNullOrEmpty, ArgumentCompleter(typeof(MemberCompleter))]
    public string FromMember { get; set; } = "";

    /// <summary>
    /// Replaces the data of a running cluster. The cmdlet prepares the new data while the cluster still runs, and saves a snapshot in the
    /// staging folder just before it stops the members. At its end, it prints the commands that undo the rollback.
    /// The switch also allows a restore if a majority of the members have their data but cannot regain the quorum. No snapshot can then be
    /// saved, and the old data is renamed as in every restore.
    /// </summary>
    [Parameter]
    public SwitchParameter Rollback { get; set; }

    /// <summary>
    /// Restores a cluster of one member, and removes the other members from the topology. That member is the one in -FromMember. With a
    /// snapshot, it is the only member that is not in -LostMember. Name the members whose hosts are unreachable with -LostMember.
    /// </summary>
    [Parameter]
    public SwitchParameter SingleMember { get; set; }

    /// <summary>
    /// New hosts for members, as NAME=ADDRESS. The cmdlet updates the topology and the API servers. It refuses to restore while a member
    /// still runs at its old address. On an old host that has lost its data, the cmdlet moves the manifest aside.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[] Address { get; set; } = [];

    /// <summary>
    /// The folder for etcd.yaml and the staging folder, if you omit -Topology. The cmdlet uses existing files only if you name the
    /// folder.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the current location")]
    public string? Destination { get; set; }

    /// <summary>
    /// The addresses and SSH host names in the backup's topology that you know as this cluster's hosts, including its control plane. The
    /// cmdlet asks about a host that neither this parameter nor -Address names. -Confirm:$false does not answer that question. -LostMember
    /// only excuses the old address of a member that -Address moves.
    /// </summary>
    [Parameter(ParameterSetName = BackupSet), ValidateNotNullOrEmpty]
    public string[] ConfirmHost { get; set; } = [];

    /// <summary>
    /// The path of the old CA's private key (PEM, DER or .pfx), if the staging folder lacks it. The CA certificate is read from the backup.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string? CaKeyPath { get; set; }

    /// <summary>The passphrase (password) of the file in -CaKeyPath.</summary>
    [Parameter]
    public SecureString? CaKeyPassphrase { get; set; }

    /// <summary>
    /// The members whose hosts are permanently lost. Without -SingleMember, they must be fewer than half of the members. For a lost peer
    /// outside the restored cluster, such as a host that -Address replaces, specify its address. Specify both the name and the address
    /// of a lost member whose peer port now belongs to another cluster or program.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string[] LostMember { get; set; } = [];

    /// <summary>
    /// Confirms that the cluster has no members besides those in the topology. It is required if the import could only guess the member
    /// list. Neither -SourceCluster nor -Confirm:$false replaces it.
    /// </summary>
    [Parameter]
    public SwitchParameter ConfirmMemberList { get; set; }

    /// <summary>
    /// Allows a restore during an unfinished upgrade. All members get the topology's etcd version, so the upgrade can no longer be rolled
    /// back. To keep the old version, first run Update-EtcdCluster -Undo.
    /// </summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    /// <summary>
    /// Continues even if the source has values that are encrypted with a key that an API server's EncryptionConfiguration lacks.
    /// Kubernetes cannot list a resource, such as Secrets, until you add the key or delete those values from etcd.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowMissingEncryptionKey { get; set; }

    private protected override string Activity => "Restoring the cluster";

    private protected override IEnumerable<string> ConfirmedHosts
        => [.. ConfirmHost, .. Address.Select(pair => new EtcdNameValue(pair).Value)];

    // The controller managers must finish their stop before they can be started again.
    private protected override TimeSpan? UndoTimeout => HasBegunChanges ? TimeSpan.FromMinutes(1) : null;

    private protected override void Begin()
    {
        base.Begin();
        if (Conflict() is { } why)
        {
            this.Terminate(ErrorRecords.From(new EtcdTopologyException(EtcdError.RestoreParametersInvalid, why), ClusterName));
        }
    }

    private protected override BackupChoice Choice(string clusterName)
        => ChoiceFor(clusterName, GivenTopology ?? FilesIn(Destination, ".").Existing, StagingPath) with { RollsBack = Rollback };

    private protected override RestoreRequest Complete(RestoreRequest request)
    {
        if (GivenTopology is not null && Destination is not null)
        {
            throw new EtcdTopologyException(EtcdError.RestoreParametersInvalid, "-Destination is only for a restore without a topology");
        }

        EtcdTopology? known = GivenTopology ?? FilesIn(Destination, ".").Existing;
        EtcdTopology original = known ?? SavedTopology(request.SnapshotPath!);
        Topology = Address.Length == 0 ? original : RestoreTopology.WithAddresses(original, [.. Address.Select(a => new EtcdNameValue(a))]);
        return request with
        {
            Original = Address.Length == 0 ? null : original,
            NewFile = known is null ? original : null,
            Survivor = FromMember.Length > 0 ? FromMember : null,
            OnlyMember = SingleMember ? LastMember() : null,
            LostMembers = LostMember,
            ConfirmsMemberList = ConfirmMemberList,
            MayLackEncryptionKeys = AllowMissingEncryptionKey,
            MayFinishUpgrade = FinishUpgrade,
            RollsBack = Rollback,
            CaKeyPath = CaKeyPath is null ? null : FilePaths.Existing(this, CaKeyPath, literal: true)[0],
            CaKeyPassphrase = CaKeyPassphrase,
        };
    }

    // Returns why the parameters do not go together; null if they do.
    private string? Conflict()
    {
        bool hasSurvivor = FromMember.Length > 0;
        bool moves = Address.Length > 0;
        (bool Applies, string Why)[] conflicts =
        [
            (Rollback && SingleMember, "-Rollback keeps all members of a running cluster, but -SingleMember drops all except one"),
            (Rollback && moves, "-Rollback replaces the data on the present hosts, so it cannot move members with -Address"),
            (hasSurvivor && SingleMember && moves, "-SingleMember keeps only the survivor, so -Address has no member to move"),
            (Address.Any(pair => pair.StartsWith(FromMember + "=", StringComparison.Ordinal)), "-Address cannot move the survivor"),
            (LostMember.Contains(FromMember), "the member in -FromMember cannot be in -LostMember"),
            (hasSurvivor && SkipHashCheck, "-SkipHashCheck is only for a backup, because a member's database never has a checksum"),
        ];
        return Array.Find(conflicts, conflict => conflict.Applies).Why;
    }

    private string LastMember()
    {
        if (FromMember.Length > 0)
        {
            return FromMember;
        }

        if (Topology.Members.Select(member => member.Name).Except(LostMember).ToArray() is not [var last])
        {
            throw new EtcdTopologyException(EtcdError.RestoreParametersInvalid, "-SingleMember needs all other members in -LostMember");
        }

        return last;
    }

    private EtcdTopology SavedTopology(string snapshotPath)
    {
        // The topology in a backup may be older than the one that a staging folder was made for.
        (string file, string staging, _) = FilesIn(Destination, ".");
        if (StagedTopology.Find(staging) is not null)
        {
            throw new EtcdTopologyException(
                EtcdError.RestoreTopologyRequired, snapshotPath, $"the staging folder {staging} belongs to another topology file");
        }

        return TopologyIn(snapshotPath) with { Path = file };
    }
}
