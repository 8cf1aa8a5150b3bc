using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Exports the status of clusters for monitoring, as JSON, Prometheus metrics, or Nagios plugin output.</summary>
/// <remarks>
/// <para>The cmdlet returns one string for all clusters. With -Path, it writes a file instead and replaces any existing file
/// atomically.</para>
/// <para>A cmdlet cannot set $LASTEXITCODE, so the string has an ExitCode property for monitoring plugins. 0 means that all clusters are
/// Ok. 1 (warning) means that a cluster is Degraded or AtRisk. 2 (critical) means that a cluster has lost its quorum or has an alarm. 3
/// (unknown) means that a cluster is Unknown and none is critical, or that there was no input.</para>
/// <para>JSON: schemaVersion stays 1 as long as keys are only added. clusters has one object for each cluster, the most severe first. Its
/// keys are cluster (the name), endpoint (the first member's client URL), clusterId, state, reason, healthy, voters, faultTolerance,
/// leader, versions, advisories, dbSize, dbSizeQuota (bytes), lag (entries), certificateNotAfter, verifiedBackup, backupSchedule, alarms,
/// pendingMembers, and time (of the query). Unknown values are null. Times are in UTC, such as 2026-12-23T08:15:00Z.</para>
/// <para>Prometheus: the gauges are named etcdha_cluster_… and have the labels cluster and endpoint. Unknown values have no sample.
/// etcdha_cluster_state is 0 for Ok, 1 for Degraded, 2 for AtRisk, 3 for Unknown, and 4 for NoQuorum. Use
/// etcdha_cluster_checked_timestamp_seconds to detect a file that is no longer updated.</para>
/// <para>Nagios: the first line has the number of clusters in each state. Its performance data has the lowest fault tolerance, the largest
/// lag, the fullest database, and the days until the first certificate expires. With several clusters, one more line follows for each
/// cluster that is not Ok.</para>
/// <para>See about_EtcdHa_UnattendedJobs.</para>
/// </remarks>
/// <example>
/// <summary>Write a Nagios plugin</summary>
/// <code>trap { "ETCD UNKNOWN - $_"; exit 3 };
/// $status = Get-Item ./etcd.yaml | Get-EtcdCluster -ErrorVariable failed | Export-EtcdStatus -Format Nagios;
/// if ($failed -and $status.ExitCode -ne 2) { "ETCD UNKNOWN - $failed"; exit 3 };
/// $status; exit $status.ExitCode</code>
/// <para>Save this as a script and run it with pwsh -File. It prints the status and exits with 0, 1, 2 or 3. It also exits with 3 if the
/// module or a topology cannot be loaded.</para>
/// </example>
/// <example>
/// <summary>Export metrics for Prometheus</summary>
/// <code>$topology | Get-EtcdCluster | Export-EtcdStatus -Format Prometheus -Path ./etcd.prom</code>
/// <para>Run this every minute and write to node_exporter's --collector.textfile.directory. A cluster whose topology cannot be read has no
/// samples, so also alert on absent(etcdha_cluster_state).</para>
/// </example>
/// <example>
/// <summary>Export the status as JSON</summary>
/// <code>$topology | Get-EtcdCluster | Export-EtcdStatus -Format Json | ConvertFrom-Json</code>
/// <para>The output always has the same keys, even if values are unknown.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdStatus", SupportsShouldProcess = true)]
[OutputType(typeof(string), typeof(FileInfo))]
public sealed class ExportEtcdStatusCommand : PSCmdlet
{
    private readonly List<EtcdClusterStatus> _clusters = [];

    /// <summary>The results of Get-EtcdCluster.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true), ValidateNotNull]
    public EtcdClusterStatus[] InputObject { get; set; } = [];

    /// <summary>The output format: Json, Prometheus or Nagios.</summary>
    [Parameter(Mandatory = true)]
    public EtcdStatusFormat Format { get; set; }

    /// <summary>The path of the file to write. Wildcards are not expanded. By default, the text is written to the pipeline.</summary>
    [Parameter, Alias("LiteralPath"), ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    public string? Path { get; set; }

    /// <summary>Returns an object for the file that the cmdlet wrote.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord() => _clusters.AddRange(InputObject);

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        (string text, int exitCode) = StatusReport.For(Format, _clusters);
        if (Path is null)
        {
            // Return the status as a plain string instead of a custom type, because PowerShell's formatting would wrap the long lines of a
            // custom type.
            var output = new PSObject(text);
            output.Properties.Add(new PSNoteProperty("ExitCode", exitCode));
            WriteObject(output);
            return;
        }

        this.Require(Path, () =>
        {
            string file = FilePaths.New(this, Path);
            if (!ShouldProcess(file, "Write the status"))
            {
                return;
            }

            WorkstationFile.WriteAtomically(file, text + "\n");
            if (PassThru)
            {
                FilePaths.Write(this, file);
            }
        });
    }
}
