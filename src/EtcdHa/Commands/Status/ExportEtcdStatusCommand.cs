using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Exports cluster status for Prometheus or Nagios, or as JSON or HTML.</summary>
/// <remarks>
/// <para>The cmdlet returns one string for all clusters. With -Path, the cmdlet writes the text to a file instead. An existing file is
/// replaced atomically, but an HTML report only with -Force.</para>
/// <para>A cmdlet cannot set $LASTEXITCODE, so the returned string has an ExitCode property for monitoring plugins. Exit code 0 means that
/// all clusters are Ok. Exit code 1 (warning) means that a cluster is Degraded or AtRisk. Exit code 2 (critical) means that a cluster has
/// lost its quorum or has an alarm. Exit code 3 (unknown) means that a cluster's state is Unknown and no cluster is critical. The exit code
/// is also 3 if the cmdlet received no input. A cluster with one member is always AtRisk, but counts as Ok here if it has no other
/// problem.</para>
/// <para>The JSON output has a key named schemaVersion. Its value stays 1 as long as later EtcdHa releases only add keys. The key named
/// clusters holds one object for each cluster, starting with the cluster in the worst state. Unknown values are null. Times are in UTC,
/// such as 2026-12-23T08:15:00Z.</para>
/// <para>Each JSON cluster object has these keys: cluster (the cluster's name), endpoint (the first member's client URL), clusterId, state,
/// reason, healthy, voters, faultTolerance, leader, versions, advisories, dbSize and dbSizeQuota (in bytes), lag (in Raft entries),
/// certificateNotAfter, verifiedBackup, backupSchedule, alarms, pendingMembers, and time (when the cluster was queried).</para>
/// <para>The Prometheus output consists of gauges whose names start with etcdha_cluster_. The gauges have two labels, "cluster" and
/// "endpoint". A sample is omitted if its value is unknown. The gauge etcdha_cluster_state is 0 for Ok, 1 for Degraded, 2 for AtRisk, 3 for
/// Unknown, and 4 for NoQuorum. Use the gauge etcdha_cluster_checked_timestamp_seconds to detect a metrics file that is no longer
/// updated.</para>
/// <para>The first line of the Nagios output shows the number of clusters in each state. The performance data on that line shows the lowest
/// fault tolerance, the largest replication lag, the usage of the fullest database, and the days until the first certificate expires. If
/// there are several clusters, one more line follows for each cluster that is not Ok.</para>
/// <para>The HTML report covers one cluster, and is a self-contained page that works offline. It starts with a summary: whether the cluster
/// is healthy, what needs attention, and which certificate expires first. It then shows the members, hosts, backups, pending changes,
/// certificates, topology and files. For a complete report, use Get-EtcdCluster -Detailed. The report contains no secrets: private keys
/// appear only as hashes, extra environment variables only by name, and passwords in etcd's extra arguments are omitted.</para>
/// <para>See about_EtcdHa_UnattendedJobs.</para>
/// </remarks>
/// <example>
/// <summary>Write a Nagios plugin</summary>
/// <code>trap { "ETCD UNKNOWN - $_"; exit 3 };
/// $status = Get-Item ./etcd.yaml | Get-EtcdCluster -ErrorVariable failed | Export-EtcdStatus -Format Nagios;
/// if ($failed -and $status.ExitCode -ne 2) { "ETCD UNKNOWN - $failed"; exit 3 };
/// $status; exit $status.ExitCode</code>
/// <para>Save this code as a script and run it with pwsh -File. The script prints the status and exits with 0, 1, 2 or 3. If the module or
/// a topology cannot be loaded, the script exits with 3.</para>
/// </example>
/// <example>
/// <summary>Export metrics for Prometheus</summary>
/// <code>$topology | Get-EtcdCluster | Export-EtcdStatus -Format Prometheus -Path ./etcd.prom</code>
/// <para>Run this command every minute, with a path in node_exporter's --collector.textfile.directory. If a cluster's topology cannot be
/// read, the file has no samples for that cluster. To detect this, also alert on absent(etcdha_cluster_state).</para>
/// </example>
/// <example>
/// <summary>Export the status as JSON</summary>
/// <code>$topology | Get-EtcdCluster | Export-EtcdStatus -Format Json | ConvertFrom-Json</code>
/// <para>The output always has the same keys, even if values are unknown.</para>
/// </example>
/// <example>
/// <summary>Create a report for a ticket or an audit</summary>
/// <code>$topology | Get-EtcdCluster -Detailed | Export-EtcdStatus -Format Html -Path ./report.html</code>
/// <para>Writes one HTML page.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdStatus", SupportsShouldProcess = true, DefaultParameterSetName = "Text")]
[OutputType(typeof(string), typeof(FileInfo))]
public sealed class ExportEtcdStatusCommand : PSCmdlet
{
    private readonly List<EtcdClusterStatus> _clusters = [];

    /// <summary>The results of Get-EtcdCluster.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true), ValidateNotNull]
    public EtcdClusterStatus[] InputObject { get; set; } = [];

    /// <summary>The output format: Json, Prometheus, Nagios or Html.</summary>
    [Parameter(Mandatory = true)]
    public EtcdStatusFormat Format { get; set; }

    /// <summary>The path of the file to write. Wildcards are not expanded. By default, the text is written to the pipeline.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Path)), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string? Path { get; set; }

    /// <summary>Replaces an existing HTML report. Files in the other formats are always replaced, because monitoring jobs repeat.</summary>
    [Parameter(ParameterSetName = nameof(Path))]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns a FileInfo object for the file that the cmdlet wrote.</summary>
    [Parameter(ParameterSetName = nameof(Path))]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord() => _clusters.AddRange(InputObject);

    /// <inheritdoc/>
    protected override void EndProcessing() => this.Require(Path, Export);

    private void Export()
    {
        (string text, int exitCode) = StatusReport.For(Format, _clusters);
        if (Path is null)
        {
            // PowerShell would wrap the long lines of a custom type, so this is a string with an added property.
            var output = new PSObject(text);
            output.Properties.Add(new PSNoteProperty("ExitCode", exitCode));
            WriteObject(output);
            return;
        }

        string file = FilePaths.New(this, Path);
        if (Format == EtcdStatusFormat.Html && !Force && File.Exists(file))
        {
            throw new EtcdStagingException(EtcdError.FileAlreadyExists, file);
        }

        if (!this.ConfirmChange(file, "Write the status"))
        {
            return;
        }

        WorkstationFile.WriteAtomically(file, text + "\n");
        if (PassThru)
        {
            FilePaths.Write(this, file);
        }
    }
}
