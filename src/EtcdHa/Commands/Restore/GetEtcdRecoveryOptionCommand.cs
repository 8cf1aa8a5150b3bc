using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Features.Status;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Lists the disaster recovery options after a loss of members or quorum. Shows which data each option would lose.</summary>
/// <remarks>
/// <para>The best option is listed first. If a stopped host or kubelet can be started again, that option is the best, because it loses no
/// data. The remaining options restore the cluster, either from a member's data directory or from a snapshot in -BackupPath.</para>
/// <para>This cmdlet changes nothing. To use an option, run the command in its Command property. An option is listed only if its command
/// would not be refused. If enough members have their data to regain the quorum, a restore is only the last resort, and
/// needs -Rollback.</para>
/// <para>The cmdlet reads the etcd revision, Raft index and Raft term from each member's database, even if etcd is not running. Among the
/// restore options, the one with the newest data is listed first. A snapshot of another cluster is listed last, for information
/// only.</para>
/// <para>See about_EtcdHa_DisasterRecovery.</para>
/// </remarks>
/// <example>
/// <summary>List the options after the quorum is lost</summary>
/// <code>Get-EtcdRecoveryOption ./etcd.yaml -BackupPath ./backups</code>
/// <para>Returns one row for each option.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdRecoveryOption")]
[OutputType(typeof(EtcdRecoveryOption))]
public sealed class GetEtcdRecoveryOptionCommand : ClusterCommand
{
    private string[] _files = [];
    private string? _folder;

    /// <summary>
    /// The paths of snapshots, or of folders that contain snapshots. Wildcards are allowed. Files that are not snapshots are ignored.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), BackupPath]
    [ValidateNotNullOrEmpty, SupportsWildcards]
    public string[] BackupPath { get; set; } = [];

    /// <summary>
    /// How long to wait for the hosts and members of each cluster. A dead host costs at most a third of this time, and 10 seconds by
    /// default. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 3600), PSDefaultValue(Help = "60 seconds")]
    public TimeSpan Timeout { get; set; } = FactLimits.DefaultTimeout;

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override string Activity => "Finding recovery options";

    // An interrupted restore can leave the topology and the staging folder with different tokens. The diagnosis reports that.
    private protected override StagingUse Staging => StagingUse.None;

    private protected override void Collect()
    {
        string[] paths = [.. BackupPath.SelectMany(path => FilePaths.Existing(this, path, literal: false))];
        _folder = Array.Find(paths, Directory.Exists);
        _files = [.. _files.Union(SnapshotFiles.OthersIn(paths, []))];
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        StatusOptions options = new()
        {
            Snapshots = SnapshotFiles.Read(_files, cluster.Pipeline.WriteWarning, cancellationToken),
            BackupFolder = _folder,
            ThrottleLimit = ThrottleLimit,
            Limits = FactLimits.Within(Timeout),
        };
        ClusterFacts facts = await cluster.ReadFactsAsync(options, cancellationToken);
        IReadOnlyList<EtcdRecoveryOption> found = RecoveryOptions.Of(facts);
        foreach (EtcdRecoveryOption option in found)
        {
            cluster.Pipeline.WriteObject(option);
        }

        if (found.Count == 0)
        {
            cluster.Pipeline.WriteHost($"{cluster.Topology}: no recovery option applies. Get-EtcdCluster shows the state.", Activity);
        }
    }
}
