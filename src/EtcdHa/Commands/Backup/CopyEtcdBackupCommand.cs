using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Brings the newest backups that hosts took by themselves to the workstation, and proves them.</summary>
/// <remarks>
/// <para>Register-EtcdBackupSchedule has the hosts take them. Here each becomes a backup like those of Backup-EtcdCluster: every byte is
/// checked, the members are asked for their own hash where they still have that revision, and beside it lies what the cluster can be built
/// from again, as the hosts have it now. Get-EtcdBackup, Remove-EtcdBackup and Protect-EtcdSnapshot go on with it.</para>
/// <para>No etcd needs to run for it: it is the way to the data of a cluster that has stopped. One that is in the folder already is shown,
/// and not copied again. On the hosts nothing is changed.</para>
/// </remarks>
/// <example>
/// <summary>The newest one</summary>
/// <code>$topology | Copy-EtcdBackup ./backups</code>
/// <para>For a scheduled task: a second run copies only what is new.</para>
/// </example>
/// <example>
/// <summary>Everything from before somebody deleted too much</summary>
/// <code>$topology | Copy-EtcdBackup ./backups -Newest 100</code>
/// <para>All that the hosts have kept, the newest first.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdBackup", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdBackup))]
public sealed class CopyEtcdBackupCommand : ClusterCommand
{
    private string _folder = "";

    /// <summary>The topology, or the result of any earlier step, which carries it.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The folder for the backups; it is made where it is missing.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>How many, the newest first.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int Newest { get; set; } = 1;

    private protected override string Activity => "Copying backups";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Begin() => this.Require(Path, () => _folder = FilePaths.New(this, Path));

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (await cluster.Pipeline.ShouldProcessAsync(_folder, $"Copy the newest backups that the hosts of {cluster.Topology} took"))
        {
            await new ClusterBackup(cluster.Context, cluster.Members).DownloadAsync(
                _folder, Newest, cluster.Pipeline.WriteObject, cancellationToken);
        }
    }
}
