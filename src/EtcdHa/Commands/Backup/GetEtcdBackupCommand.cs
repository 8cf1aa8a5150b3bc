using System.Collections.Concurrent;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Lists the backups on a cluster's hosts or in a folder, newest first. Shows whether they are verified.</summary>
/// <remarks>
/// <para>With a topology, the cmdlet lists the scheduled backups on the hosts. It downloads nothing, and also works if etcd is down. Pipe
/// the results to Copy-EtcdBackup, or one result to Restore-EtcdCluster. A host that cannot be searched gets an error, after the results.
/// Without arguments, the cmdlet lists the current location, or else the hosts of ./etcd.yaml if that location has no backups.</para>
/// <para>In a folder, the cmdlet reads the metadata that Backup-EtcdCluster recorded for each backup, and checks the sizes of its files.
/// Snapshots that have no such metadata are not listed. To verify the content of a snapshot again, use Test-EtcdSnapshot.</para>
/// <para>If a backup's metadata is damaged or from a newer version of EtcdHa, the backup is listed last, with a warning. Its Problem
/// property has the reason.</para>
/// <para>Backups are sorted by revision, so a late backup of old data does not come first. Those since the last restore come first,
/// followed by the earlier ones. Backups from after a loss of data that you have not confirmed come later, and those of other copies of the
/// cluster come last. To restore the cluster's own newest data, give Restore-EtcdCluster the folder.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <parameter name="Member">The members whose hosts are searched.</parameter>
/// <example>
/// <summary>List the restore points on the hosts</summary>
/// <code>Get-EtcdBackup ./etcd.yaml</code>
/// <para>Returns one row for each scheduled backup.</para>
/// </example>
/// <example>
/// <summary>List the backups in a folder</summary>
/// <code>Get-EtcdBackup ./backups</code>
/// <para>Returns one row for each backup.</para>
/// </example>
/// <example>
/// <summary>Check that a verified backup from today exists</summary>
/// <code>[bool](Get-EtcdBackup ./backups | Where-Object { $_.IsVerified -and $_.Time -gt (Get-Date).Date })</code>
/// <para>Returns a Boolean that you can use for monitoring.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdBackup", DefaultParameterSetName = nameof(Topology))]
[OutputType(typeof(EtcdBackup), ParameterSetName = [nameof(Path)])]
[OutputType(typeof(EtcdScheduledBackup), ParameterSetName = [nameof(Topology)])]
public sealed class GetEtcdBackupCommand : ClusterCommand
{
    /// <summary>The topology whose hosts are searched, the path of its file, or a result that contains the topology.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ParameterSetName = nameof(Topology))]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true), PSDefaultValue(Help = "./etcd.yaml")]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The backup folders. Wildcards are allowed. The default is the current location.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ParameterSetName = nameof(Path))]
    [Alias("BackupPath"), BackupPath, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the current location")]
    public string[] Path { get; set; } = ["."];

    private protected override string Activity => "Listing the backups";

    private protected override StagingUse Staging => StagingUse.IfPresent;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (MyInvocation.BoundParameters.ContainsKey(nameof(Topology)) || IsInFolderOfCluster())
        {
            base.ProcessRecord();
            return;
        }

        foreach (string path in Path)
        {
            this.Attempt(path, () =>
            {
                foreach (string folder in FilePaths.Existing(this, path, literal: false))
                {
                    WriteObject(BackupListing.Read(folder, WriteWarning), enumerateCollection: true);
                }
            });
        }
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        // The errors follow the results, so that a script that stops at an error still gets the backups of the other hosts.
        ConcurrentQueue<Failure> failures = [];
        RunEvents events = cluster.Events with { HostFailed = (member, error) => failures.Enqueue(new(error, member)) };
        HostBackups found = await HostBackups.ReadAsync(cluster.Context with { Events = events }, cluster.Members, cancellationToken);
        EtcdScheduledBackup[] backups = [.. found.Describe(cluster.StagingPath)];
        if (backups.Length == 0)
        {
            cluster.Pipeline.WriteWarning($"No scheduled backup of {cluster.Topology} was found. To see why, run:"
                + CommandText.WithStaging(cluster.Topology, cluster.StagingPath, "Get-EtcdBackupSchedule"));
        }

        cluster.Pipeline.WriteObjects(backups);
        foreach (Failure failure in failures.Concat(found.Unread.Select(error => new Failure(error, (EtcdMember)error.Subject!))))
        {
            cluster.Events.HostFailed(failure.Member!, failure.Error);
        }
    }

    private bool IsInFolderOfCluster()
    {
        if (MyInvocation.BoundParameters.ContainsKey(nameof(Path)) || MyInvocation.ExpectingInput)
        {
            return false;
        }

        return File.Exists(FilePaths.New(this, DefaultTopologyName)) && BackupFiles.ListIn(FilePaths.New(this, ".")).Count == 0;
    }
}
