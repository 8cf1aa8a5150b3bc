using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Creates a verified backup of a running cluster's data and configuration.</summary>
/// <remarks>
/// <para>The cmdlet downloads a snapshot from the leader, or from the member that you specify with -Member. If the download fails, the
/// cmdlet tries another member. The cmdlet verifies the whole snapshot file. It also compares the hash of the snapshot's data with the hash
/// that the members compute for the same revision. Nothing on the hosts is changed.</para>
/// <para>If the best snapshot is damaged or differs from the members' data, the cmdlet keeps it and writes a non-terminating error.</para>
/// <para>Without -Compression, the snapshot file has the same format as a file from "etcdctl snapshot save". You can therefore also restore
/// it with etcdctl or etcdutl.</para>
/// <para>A backup consists of the snapshot file NAME.db and a folder NAME.cluster next to that file. The folder contains the topology, the
/// CA certificate, each member's static pod manifest, the names and digests of the container images, and the member list. A backup is
/// written completely or not at all. If a file cannot be read from the hosts, the cmdlet warns, IsComplete is False, and MissingFiles
/// lists the file. The backup of an etcd that runs under systemd has no manifests.</para>
/// <para>The NAME.cluster folder contains no private key. Store the CA key and any Kubernetes EncryptionConfiguration separately and
/// securely.</para>
/// <para>The snapshot contains every secret of the cluster. Only your user account can read the backup files. Use Protect-EtcdSnapshot to
/// encrypt the snapshot before you copy it elsewhere.</para>
/// <para>If the cluster has no quorum, the cmdlet still creates the backup. It also writes a warning, because a member that is isolated
/// from the other members can have outdated data.</para>
/// <para>If etcd lacks the key /etcdha/cluster-uid, the cmdlet creates it, so that the snapshot identifies its cluster. If the cluster may
/// have lost data, the cmdlet warns, and the backup is recorded as one from after that loss.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <parameter name="Member" default="the leader">The member to take the snapshot from.</parameter>
/// <example>
/// <summary>Back up a cluster</summary>
/// <code>Backup-EtcdCluster ./etcd.yaml -Path ./backups</code>
/// <para>The name of the snapshot file contains the cluster name, the time of the backup and the etcd revision.</para>
/// </example>
/// <example>
/// <summary>Encrypt a backup and copy it to another host</summary>
/// <code>Backup-EtcdCluster ./etcd.yaml -Path ./backups -CopyScript { scp (Protect-EtcdSnapshot $args[0] -CertificatePath ./safe.crt)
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
    /// are never overwritten. A missing folder is created. A line in the .gitignore beside the backup keeps it out of git.
    /// </summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set => field = this.BindOnce(value); } = "";

    /// <summary>
    /// Compresses the snapshot with Gzip, Zstd or Zip, and adds .gz, .zst or .zip to the file name. If -Path ends in .db.gz, .db.zst or
    /// .db.zip, that extension selects the compression. All cmdlets read compressed snapshots directly.
    /// </summary>
    [Parameter]
    public EtcdCompression Compression { get; set; }

    /// <summary>
    /// A script block or program that copies the finished backup elsewhere. The script block or program receives the path of the snapshot
    /// file as its argument. The copy counts as failed if the script block throws an error, or if a program exits with a nonzero code.
    /// </summary>
    [Parameter, ValidateNotNull]
    public object? CopyScript { get; set; }

    // If -Path is a file, only the first cluster can write it.
    private protected override bool IsSequential => BackupFiles.CompressionOf(_path) is not null;

    private protected override string Activity => "Taking a backup";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Begin() => this.Require(Path, () => _path = FilePaths.New(this, Path));

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (!await cluster.Pipeline.ShouldProcessAsync(_path, $"Save a backup of {cluster.Topology}"))
        {
            return;
        }

        EtcdBackup backup = await new ClusterBackup(cluster.Context, cluster.Members) { Compression = Compression }
            .TakeAsync(_path, cancellationToken);
        if (!backup.IsComplete)
        {
            cluster.Pipeline.WriteWarning(
                "The snapshot was saved, but IsComplete is False, because these files could not be read from the hosts: "
                + $"{string.Join(", ", backup.MissingFiles)}.");
        }

        if (CopyScript is { } command)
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
