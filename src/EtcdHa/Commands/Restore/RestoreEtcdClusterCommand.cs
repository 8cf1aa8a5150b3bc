using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Rebuilds a cluster that has lost its quorum, from a snapshot or from the data one member still has.</summary>
/// <remarks>
/// <para>The last way, as it loses what was written after the snapshot. It is refused while the cluster serves, while enough members have
/// their data to serve again once started, and while a host that is not named with -LostMember cannot be reached: what is still alive must
/// never meet what is restored. Get-EtcdRecoveryOption shows the ways, best first.</para>
/// <para>The snapshot is proven before anything is touched. Every host gets its new data beside the old, made by etcd's own restore of the
/// member's image; only when all have it, what is left of the old cluster is ended, the old data moved aside on every host, and all
/// members are started together with a token of their own. At the end the cluster lists just them, all have the same data, no alarm is on,
/// and each takes a write. The data of -FromMember is checked on this machine once its etcd has ended, and takes room in the staging folder
/// meanwhile.</para>
/// <para>Revisions go on at a number of 14 digits that follows this machine's clock, so that clients which watched before see them only
/// grow, also when a snapshot is restored a second time.</para>
/// <para>Kubernetes components cache data from before the restore. The command restarts the API servers on the topology's control plane
/// hosts, one at a time, as Update-EtcdExternalConfig -Restart does. If that fails, etcd stays restored and an error names the API servers
/// that are left. You restart the controller managers, schedulers and kubelets yourself; a warning shows the commands.</para>
/// <para>To go on with an interrupted run, run the same command again, also from another workstation with the staging folder.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdClusterRestore.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>All hosts were lost and set up anew</summary>
/// <code>$topology | Restore-EtcdCluster -SnapshotPath ./prod-2026-12-23.db -ClusterName prod</code>
/// <para>Asks once more, and ends when all members serve what the snapshot has.</para>
/// </example>
/// <example>
/// <summary>One of three members still has its data</summary>
/// <code>$topology | Restore-EtcdCluster -FromMember infra0 -ClusterName prod -LostMember infra2</code>
/// <para>The host of infra2 is gone; Repair-EtcdMember brings its member back once there is another one.</para>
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

    /// <summary>The snapshot, a file on this machine.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfSnapshot), ValidateNotNullOrEmpty]
    public string SnapshotPath { get; set; } = "";

    /// <summary>The backup to restore, from Get-EtcdBackup or Backup-EtcdCluster. Without -Topology, the command uses the topology that
    /// was saved with the backup.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = OfBackup), ValidateNotNull]
    public EtcdBackup? Backup { get; set; }

    /// <summary>The member whose data is taken for all.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OfMember), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string FromMember { get; set; } = "";

    /// <summary>The cluster's name, so that no other one is replaced: the topology's, or else its members' names, joined by
    /// commas.</summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(ClusterNameCompleter))]
    public string[] ClusterName { get; set; } = [];

    /// <summary>Members whose hosts are gone for good. Less than half may be.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string[] LostMember { get; set; } = [];

    /// <summary>Accepts a file that has no checksum, such as a database copied from a data directory. This is etcdutl's
    /// --skip-hash-check. A damaged file is still refused.</summary>
    [Parameter(ParameterSetName = OfSnapshot), Parameter(ParameterSetName = OfBackup)]
    public SwitchParameter SkipHashCheck { get; set; }

    /// <summary>Accepts a snapshot of another cluster, which is a snapshot whose members all had other addresses. Also accepts a staging
    /// folder that belongs to another cluster.</summary>
    [Parameter(ParameterSetName = OfSnapshot), Parameter(ParameterSetName = OfBackup)]
    public SwitchParameter AllowForeignSnapshot { get; set; }

    /// <summary>Goes on also where the image's etcd is too old to raise the revision, for a cluster that no Kubernetes uses.</summary>
    [Parameter]
    public SwitchParameter AllowOldRevision { get; set; }

    /// <summary>Seconds the restored cluster has to become healthy, and each API server has to restart.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Restoring the cluster";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.Restore, [.. members.Where(member => !LostMember.Contains(member.Name))]);

    // The new cluster has a token of its own, whatever topology and staging folder say by now.
    private protected override StagingUse Staging => StagingUse.None;

    private protected override void Collect()
    {
        string path = Backup?.Path ?? SnapshotPath;
        string? file = path.Length > 0 ? FilePaths.Existing(this, path, literal: true)[0] : null;
        _snapshotPath = _snapshotPath is null || _snapshotPath == file
            ? file
            : throw new EtcdTopologyException(EtcdError.RestoreSourceAmbiguous, _snapshotPath, file);
    }

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => new RestoreProcedure(
        context,
        // A cluster without a name is shown as its member names with commas, which PowerShell reads as an array.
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
