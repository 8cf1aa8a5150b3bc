using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Creates a verified backup of a running cluster: a snapshot and the configuration that a restore needs.</summary>
/// <remarks>
/// <para>The cmdlet downloads a snapshot from the leader, or from the member that -Member names. If the download fails, it tries the next
/// member. It verifies the whole file and compares its hash with the members' hash of the same revision. Nothing on the hosts is
/// changed.</para>
/// <para>The file has the format of etcdctl snapshot save, so etcdctl and etcdutl snapshot restore accept it.</para>
/// <para>The folder NAME.cluster is written next to NAME.db. It contains the topology, the CA certificate, each member's manifest from its
/// host, the images with their digests, and the member list. A backup is written completely or not at all.</para>
/// <para>The folder contains no private key. Store the CA key and any Kubernetes EncryptionConfiguration separately and securely.</para>
/// <para>A backup contains every secret of the cluster. Only your user can read its files. Use Protect-EtcdSnapshot to encrypt it before
/// you copy it elsewhere.</para>
/// <para>If the cluster has no quorum, the cmdlet still creates the backup and warns you, because an isolated member can have outdated
/// data.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Back up a cluster</summary>
/// <code>$topology | Backup-EtcdCluster -Path ./backups</code>
/// <para>The file name contains the cluster, the time and the revision.</para>
/// </example>
/// <example>
/// <summary>Encrypt a backup and copy it to another host</summary>
/// <code>$topology | Backup-EtcdCluster -Path ./backups -CopyCommand { scp (Protect-EtcdSnapshot $args[0] -CertificatePath ./safe.crt)
/// safe:/backups/ }</code>
/// <para>If the copy fails, the cmdlet reports an error and keeps the local backup. This example copies only the snapshot, not the
/// NAME.cluster folder.</para>
/// </example>
/// <example>
/// <summary>Back up every night and keep seven daily backups</summary>
/// <code>$ErrorActionPreference = 'Stop'; Import-EtcdTopology ./etcd.yaml | Backup-EtcdCluster -Path ./backups;
/// Remove-EtcdBackup ./backups -KeepDaily 7 -Confirm:$false</code>
/// <para>Use this in a scheduled task. If the backup fails, the script stops before it removes any backup.</para>
/// </example>
[Cmdlet(VerbsData.Backup, "EtcdCluster", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdBackup))]
public sealed class BackupEtcdClusterCommand : ClusterCommand
{
    private string _path = "";

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The folder for the backup, or the path of a snapshot file that ends in .db. In a folder, the file name is generated. Existing files
    /// are never overwritten.
    /// </summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>
    /// A script block or program that copies the finished backup elsewhere. Its argument is the path of the snapshot. The copy counts as
    /// failed if the command throws or a program exits with a nonzero code.
    /// </summary>
    [Parameter, ValidateNotNull]
    public object? CopyCommand { get; set; }

    private protected override string Activity => "Taking a backup";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Begin() => this.Require(Path, () => _path = FilePaths.New(this, Path));

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (!await cluster.Pipeline.ShouldProcessAsync(_path, $"Save a backup of {cluster.Topology}"))
        {
            return;
        }

        EtcdBackup backup = await new ClusterBackup(cluster.Context, cluster.Members).TakeAsync(_path, cancellationToken);
        if (CopyCommand is { } command)
        {
            string? problem = await cluster.Pipeline.CallAsync(command, backup.Path);
            backup = backup with { IsCopied = problem is null };
            if (problem is not null)
            {
                cluster.Pipeline.WriteError(
                    ErrorRecords.From(new EtcdStagingException(EtcdError.BackupCopyFailed, backup.Path, problem), backup));
            }
        }

        cluster.Pipeline.WriteObject(backup);
    }
}
