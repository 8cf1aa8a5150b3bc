using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Saves a running cluster's data, proves that it is whole and the members' own, and puts beside it what the cluster can be built
/// from again.</summary>
/// <remarks>
/// <para>The leader gives the data, or the member that is named; where one fails midway, the next one is asked. The file is what etcdctl
/// snapshot save writes, and etcdctl or etcdutl snapshot restore takes it. Every byte is checked, and the members are asked for their own
/// hash of the same revision. Nothing on the hosts is changed.</para>
/// <para>Beside NAME.db lies the folder NAME.cluster: topology, the CA's certificate, each member's manifest as it is on its host, the
/// images with their digests, and who the members were. There is no private key in it: keep the CA's key, and a Kubernetes
/// EncryptionConfiguration, elsewhere and as safely. A backup is there whole or not at all.</para>
/// <para>A backup holds every secret of the cluster. Only you can read its files; Protect-EtcdSnapshot encrypts one before it
/// leaves.</para>
/// <para>Without a quorum a backup is taken all the same, with a warning: a member that was cut off has old data.</para>
/// </remarks>
/// <example>
/// <summary>Take a backup</summary>
/// <code>$topology | Backup-EtcdCluster -Path ./backups</code>
/// <para>Its name says whose it is, when it was taken and up to which revision.</para>
/// </example>
/// <example>
/// <summary>Take it to another place, encrypted</summary>
/// <code>$topology | Backup-EtcdCluster -Path ./backups -CopyCommand { scp (Protect-EtcdSnapshot $args[0] -CertificatePath ./safe.crt)
/// safe:/backups/ }</code>
/// <para>The backup stays where it is when that fails, with an error. Only the data is copied, not the folder
/// NAME.cluster beside it.</para>
/// </example>
/// <example>
/// <summary>Every night, with the last seven kept</summary>
/// <code>$ErrorActionPreference = 'Stop'; Import-EtcdTopology ./etcd.yaml | Backup-EtcdCluster -Path ./backups;
/// Remove-EtcdBackup ./backups -KeepDaily 7 -Confirm:$false</code>
/// <para>For a scheduled task: a backup that fails ends it, and none is removed.</para>
/// </example>
[Cmdlet(VerbsData.Backup, "EtcdCluster", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdBackup))]
public sealed class BackupEtcdClusterCommand : ClusterCommand
{
    private string _path = "";

    /// <summary>The topology, or the result of any earlier step, which carries it.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>A folder, in which the backup gets a name; or the snapshot's file, a name that ends in .db. Nothing is
    /// overwritten.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>A script block, or the name of a program, that takes the finished backup elsewhere. It gets the snapshot's path. It has
    /// failed when it throws or a program in it ends with another exit code than 0.</summary>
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
                    ErrorRecords.From(new EtcdStagingException(EtcdError.BackupNotCopied, backup.Path, problem), backup));
            }
        }

        cluster.Pipeline.WriteObject(backup);
    }
}
