using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Restores a cluster from a backup snapshot or from a surviving member, for disaster recovery after the quorum is lost.</summary>
/// <remarks>
/// <para>A restore is the last resort, because it loses everything that was written after the snapshot was taken. Run
/// Get-EtcdRecoveryOption first to compare the ways to recover the cluster.</para>
/// <para>The cmdlet refuses to restore a cluster that still has a quorum, or that could regain a quorum because enough members still have
/// their data. The cmdlet also refuses if a member's host is unreachable, unless you name that member with -LostMember. The reason is that
/// an old member on that host must never contact the restored cluster.</para>
/// <para>The cmdlet verifies the snapshot before it changes anything. On every host, the cmdlet then restores the snapshot into a new
/// directory next to the old data, using the restore tool in the member's etcd image. When all hosts have the restored data, the cmdlet
/// stops the old members and renames their data directories. It then starts all members together with a new initial-cluster-token.</para>
/// <para>Finally, the cmdlet verifies that the member list is correct, all members have the same data, no alarm is active, and each member
/// accepts a write.</para>
/// <para>With -FromMember, the cmdlet stops the surviving member and verifies a copy of that member's data on the workstation. The copy
/// temporarily needs disk space in the staging folder.</para>
/// <para>The cmdlet raises the etcd revision of the restored data to a 14-digit number that is based on the workstation's clock. Clients
/// that watch etcd keys therefore never see the revision decrease, even if you restore the same snapshot twice.</para>
/// <para>Kubernetes components must be restarted, because their caches hold data from before the restore. The cmdlet restarts the API
/// servers on the topology's control plane hosts, one at a time, as Update-EtcdExternalConfig -Restart does. If an API server fails to
/// restart, the etcd restore stays in effect, and an error names the API servers that still need a restart. You must restart the controller
/// managers, schedulers and kubelets yourself. A warning shows the commands for those restarts.</para>
/// <para>To resume an interrupted restore, run the same command on any workstation that has the staging folder.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdClusterRestore. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_DisasterRecovery.</para>
/// </remarks>
/// <example>
/// <summary>Restore from a snapshot after all hosts were reinstalled</summary>
/// <code>$topology | Restore-EtcdCluster -SnapshotPath ./prod-2026-12-23.db -ClusterName prod</code>
/// <para>Prompts for confirmation and finishes when all members are healthy with the data of the snapshot.</para>
/// </example>
/// <example>
/// <summary>Restore the newest backup in a folder</summary>
/// <code>(Get-EtcdBackup ./backups)[0] | Restore-EtcdCluster ./etcd.yaml -ClusterName prod</code>
/// <para>Get-EtcdBackup lists the newest backup first. The restore records the new cluster ID in etcd.yaml.</para>
/// </example>
/// <example>
/// <summary>Restore from the only member that still has its data</summary>
/// <code>$topology | Restore-EtcdCluster -FromMember infra0 -ClusterName prod -LostMember infra2</code>
/// <para>Restores the cluster from the data of infra0. The host of infra2 is lost. When you have a replacement host, add infra2 again with
/// Repair-EtcdMember.</para>
/// </example>
[Cmdlet(
    VerbsData.Restore, "EtcdCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = OfSnapshot)]
[OutputType(typeof(EtcdOperation))]
public sealed class RestoreEtcdClusterCommand : WholeClusterCommand
{
    private const string OfSnapshot = "Snapshot";
    private const string OfBackup = "Backup";
    private const string OfMember = "FromMember";

    private string? _snapshotPath;

    /// <summary>The path of the snapshot file on the workstation.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfSnapshot), ValidateNotNullOrEmpty]
    public string SnapshotPath { get; set; } = "";

    /// <summary>
    /// The backup to restore, from Get-EtcdBackup or Backup-EtcdCluster. You must also specify the cluster's current topology file with
    /// -Topology.
    /// </summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = OfBackup), ValidateNotNull]
    public EtcdBackup? Backup { get; set; }

    /// <summary>The surviving member whose data is restored on all members.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfMember), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string FromMember { get; set; } = "";

    /// <summary>
    /// The name of the cluster, as a safeguard against restoring the wrong one. If the topology has no name, specify the member names,
    /// separated by commas.
    /// </summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(ClusterNameCompleter))]
    public string[] ClusterName { get; set; } = [];

    /// <summary>The members whose hosts are permanently lost. They must be fewer than half of the members.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string[] LostMember { get; set; } = [];

    /// <summary>
    /// Accepts a snapshot file that has no checksum, such as a database copied from a data directory. This switch corresponds to etcdutl's
    /// --skip-hash-check. Even with this switch, the cmdlet refuses a snapshot file that it finds to be damaged.
    /// </summary>
    [Parameter(ParameterSetName = OfSnapshot), Parameter(ParameterSetName = OfBackup)]
    public SwitchParameter SkipHashCheck { get; set; }

    /// <summary>
    /// Accepts a snapshot or a staging folder that belongs to another cluster. The cmdlet assumes that a snapshot belongs to another
    /// cluster if none of the member addresses in the snapshot appears in the topology.
    /// </summary>
    [Parameter(ParameterSetName = OfSnapshot), Parameter(ParameterSetName = OfBackup)]
    public SwitchParameter AllowForeignSnapshot { get; set; }

    /// <summary>
    /// Continues even if the restore tool in the etcd image is too old to raise the etcd revision of the restored data. Clients may then
    /// see the revision decrease, so use this switch only if Kubernetes does not use the cluster.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowOldRevision { get; set; }

    /// <summary>
    /// How long to wait for the restored cluster to become healthy, and for each API server to restart. Specify a duration such as 90s or
    /// 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Restoring the cluster";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.Restore, [.. members.Where(member => !LostMember.Contains(member.Name))]);

    // Skip the usual check that the staging folder and the topology have the same initial-cluster-token. A mismatch does not matter here,
    // because a restore generates a new token.
    private protected override StagingUse Staging => StagingUse.None;

    private protected override void Collect()
    {
        // Refuse to restore with the topology that was saved inside the backup; the operator must specify the current topology file. The
        // saved topology may be outdated. The restore also needs the operator's file, to record the new cluster ID in it.
        if (Backup is not null && ReferenceEquals(Topology, Backup.Topology) && Topology.Path is null)
        {
            throw new EtcdTopologyException(EtcdError.RestoreTopologyRequired, Backup.Path);
        }

        string path = Backup?.Path ?? SnapshotPath;
        string? file = path.Length > 0 ? FilePaths.Existing(this, path, literal: true)[0] : null;
        _snapshotPath = _snapshotPath is null || _snapshotPath == file
            ? file
            : throw new EtcdTopologyException(EtcdError.RestoreSourceAmbiguous, _snapshotPath, file);
    }

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new RestoreProcedure(
        context,
        // Join the -ClusterName values with commas. An unnamed cluster is identified by its member names, such as infra0,infra1,infra2, and
        // PowerShell splits that argument into an array.
        new(string.Join(',', ClusterName))
        {
            SnapshotPath = _snapshotPath,
            Survivor = FromMember,
            LostMembers = LostMember,
            SkipsHashCheck = SkipHashCheck,
            MayBeForeign = AllowForeignSnapshot,
            MayKeepRevision = AllowOldRevision,
        });
}
