using EtcdHa.Completion;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Keeps the present data of a cluster that has gone back in time.</summary>
/// <remarks>
/// <para>Get-EtcdCluster reports ClusterDataLost if a cluster is below a revision that it had reached, or lacks the key
/// /etcdha/cluster-uid. EtcdHa cannot know whether that is a loss, a rollback on purpose or a false alarm. If you need the earlier
/// data, restore it with Restore-EtcdCluster. If the present data is correct, run this cmdlet.</para>
/// <para>The cmdlet records on every host that the cluster goes on with its present data, and writes the UID key if it is missing. It
/// restarts nothing and deletes nothing. The cluster keeps its UID, and you can still restore the earlier backups by their file names. All
/// members that have data must be healthy, and all hosts must be reachable. If the topology has a backup schedule, the hosts then take
/// a backup of the present data.</para>
/// <para>Get-EtcdCluster also reports ClusterDataLost if the ConfigMap kubeadm-config is missing, and the namespace kube-system is younger
/// than the set-up of a control plane node. The cmdlet then writes the key /etcdha/kept-data, which ends that finding on every
/// workstation.</para>
/// <para>The cmdlet returns one EtcdOperation object. If the operation fails, the cmdlet reports a terminating error. See
/// about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_DataLossRollback.</para>
/// </remarks>
/// <example>
/// <summary>Keep the data after a rollback by hand</summary>
/// <code>Confirm-EtcdClusterData ./etcd.yaml -ClusterName prod -BackupPath ./backups</code>
/// <para>Prompts for confirmation. Afterwards, Get-EtcdCluster no longer reports the loss.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Confirm, "EtcdClusterData", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class ConfirmEtcdClusterDataCommand : ProcedureCommand
{
    private IReadOnlyList<EtcdBackup> _backups = [];
    private IReadOnlyList<SavedSnapshot> _snapshots = [];

    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The name of the cluster, as a safeguard against changing the wrong one. If the topology has no name, specify the member names,
    /// separated by commas.
    /// </summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(ClusterNameCompleter))]
    public string[] ClusterName { get; set; } = [];

    /// <summary>
    /// The backups that you gave Get-EtcdCluster. They may have the only evidence of the loss. Wildcards are allowed.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), BackupPath]
    [ValidateNotNullOrEmpty, SupportsWildcards]
    public string[] BackupPath { get; set; } = [];

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>Hides -ClusterThrottleLimit, because the parameters name one cluster.</summary>
    public override int ClusterThrottleLimit { get; set; } = 1;

    private protected override string Activity => "Keeping the present data";

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => RequestFor(members);

    private protected override void Collect()
    {
        string[] paths = [.. BackupPath.SelectMany(path => FilePaths.Existing(this, path, literal: false))];
        _backups = [.. _backups.UnionBy(paths.SelectMany(path => BackupListing.ReadDescribed(path, WriteWarning)), backup => backup.Path)];
        IEnumerable<string> others = SnapshotSearch.OthersIn(paths, _backups);
        _snapshots =
            [.. _snapshots, .. SnapshotSearch.Read(others, file => WriteVerbose($"{file.Path}: {file.Reason}"), CancellationToken.None)];
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new KeepDataProcedure(context, RequestFor(members), string.Join(',', ClusterName));

    private KeepDataRequest RequestFor(IReadOnlyList<EtcdMember> members) => new(members, _backups, _snapshots);
}
