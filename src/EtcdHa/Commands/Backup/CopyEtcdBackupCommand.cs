using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Downloads the newest scheduled backups from the hosts and verifies them.</summary>
/// <remarks>
/// <para>The hosts create these backups after you run Register-EtcdBackupSchedule. The cmdlet verifies each file and compares its hash with
/// the members' hash, if they still have that revision. It also saves the current configuration of the hosts next to the snapshot.</para>
/// <para>The result is the same kind of backup that Backup-EtcdCluster creates. You can use it with Get-EtcdBackup, Remove-EtcdBackup and
/// Protect-EtcdSnapshot.</para>
/// <para>etcd does not need to be running, so you can use this cmdlet to get the data of a stopped cluster. A backup that is already in the
/// folder is returned but not downloaded again. Nothing on the hosts is changed.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Download the newest backup</summary>
/// <code>$topology | Copy-EtcdBackup ./backups</code>
/// <para>Use this in a scheduled task. Later runs download only new backups.</para>
/// </example>
/// <example>
/// <summary>Download older backups after an accidental deletion</summary>
/// <code>$topology | Copy-EtcdBackup ./backups -Newest 100</code>
/// <para>Downloads up to 100 backups from the hosts, newest first.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdBackup", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdBackup))]
public sealed class CopyEtcdBackupCommand : ClusterCommand
{
    private string _folder = "";

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The folder for the backups. It is created if it does not exist.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>The number of backups to download, newest first.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int Newest { get; set; } = 1;

    private protected override string Activity => "Copying backups";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Begin() => this.Require(Path, () => _folder = FilePaths.New(this, Path));

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        if (await cluster.Pipeline.ShouldProcessAsync(_folder, $"Download the newest scheduled backups of {cluster.Topology}"))
        {
            await new ClusterBackup(cluster.Context, cluster.Members).DownloadAsync(
                _folder, Newest, cluster.Pipeline.WriteObject, cancellationToken);
        }
    }
}
