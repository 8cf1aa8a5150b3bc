using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Downloads the newest scheduled backups from the hosts and verifies them.</summary>
/// <remarks>
/// <para>The hosts create scheduled backups after you run Register-EtcdBackupSchedule. The cmdlet verifies each downloaded snapshot. If the
/// members still have the snapshot's etcd revision, the cmdlet also checks that their data at that revision has the same hash as the
/// snapshot's data. The current configuration of the hosts is saved next to the snapshot.</para>
/// <para>A backup that fails these checks is kept. The cmdlet then looks for an older one, and writes a non-terminating error.</para>
/// <para>A downloaded backup has the same format as a backup from Backup-EtcdCluster. You can use it with Get-EtcdBackup, Remove-EtcdBackup
/// and Protect-EtcdSnapshot.</para>
/// <para>etcd does not need to be running, so you can use this cmdlet to get the data of a stopped cluster. If a backup is already in the
/// destination folder, the cmdlet returns that backup without downloading it again. Nothing on the hosts is changed.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <parameter name="Member">The members whose hosts are searched for scheduled backups.</parameter>
/// <example>
/// <summary>Download the newest backup</summary>
/// <code>Copy-EtcdBackup ./etcd.yaml ./backups</code>
/// <para>You can run this command as a scheduled task. Each time, it downloads only a backup that is not yet in ./backups.</para>
/// </example>
/// <example>
/// <summary>Download older backups after an accidental deletion</summary>
/// <code>Get-EtcdBackup ./etcd.yaml | Where-Object Time -gt (Get-Date).AddDays(-1) | Copy-EtcdBackup ./backups</code>
/// <para>Downloads the backups of the last 24 hours. Copy-EtcdBackup -Newest 100 would download up to 100, newest first.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdBackup", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdBackup), typeof(EtcdSnapshot))]
public sealed class CopyEtcdBackupCommand : ClusterCommand
{
    private readonly List<(string StagingPath, string Source)> _sources = [];
    private string _folder = "";

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The folder for the backups. A missing folder is created. A line in its .gitignore keeps the backups out of git.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set => field = this.BindOnce(value); } = "";

    /// <summary>The number of backups to download. The cmdlet selects the most recent backups.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int Newest { get; set; } = 1;

    /// <summary>
    /// Downloads only this copy. Specify its path on the host, as Get-EtcdCluster lists it: a scheduled backup, or a database that etcd
    /// does not use, such as /var/lib/etcd.bak/member/snap/db. Such a database is saved as a snapshot without a checksum. The results of
    /// Get-EtcdBackup supply this parameter.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), ValidateNotNullOrEmpty, PSDefaultValue(Help = "the newest scheduled backups")]
    public string? Source { get; set; }

    private protected override string Activity => "Copying backups";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Begin() => this.Require(Path, () => _folder = FilePaths.New(this, Path));

    private protected override void Collect()
    {
        if (Source is not null)
        {
            this.RefuseParameter(nameof(Newest), "with -Source, which names one copy");
            _sources.Add((FilePaths.New(this, StagingPath ?? DefaultStagingOf(Topology)), Source));
        }
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        string[] paths = [.. _sources.Where(one => one.StagingPath == cluster.StagingPath).Select(one => one.Source).Distinct()];
        string wanted = paths.Length == 0 ? "the newest scheduled backups" : string.Join(", ", paths);
        if (!await cluster.Pipeline.ShouldProcessAsync(_folder, $"Download {wanted} of {cluster.Topology}"))
        {
            return;
        }

        var downloader = new BackupDownloader(cluster.Context, cluster.Members) { Paths = paths };
        IReadOnlyList<EtcdSnapshot> databases = await downloader.DownloadDatabasesAsync(_folder, cancellationToken);
        cluster.Pipeline.WriteObjects(databases);
        if (databases.Count == 0)
        {
            await downloader.DownloadAsync(_folder, Newest, cluster.Pipeline.WriteObject, cancellationToken);
        }
    }
}
