using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Writes the status of clusters for a monitoring system: JSON, metrics for Prometheus, or a plugin's line for Nagios.</summary>
/// <remarks>
/// <para>One text is written for all clusters. Its property ExitCode is what a monitoring plugin ends with, as a cmdlet cannot set
/// $LASTEXITCODE. 0: all are Ok. 1, warning: one is Degraded or AtRisk. 2, critical: one has lost its quorum or raised an alarm. 3,
/// unknown: one is Unknown and none critical, or no cluster was asked. With -Path a file is written instead, whole or not at all, in the
/// place of one that is there.</para>
/// <para>JSON: schemaVersion is 1 while keys are added only. clusters has an object for each, the gravest first: cluster (its name),
/// endpoint (its first member's client URL), clusterId, state, reason, healthy, voters, spareFailures, leader, versions, advisories,
/// dbSize, dbSizeQuota (bytes), lag (entries), certificateNotAfter, verifiedBackup, backupSchedule, alarms, pendingMembers, and time, when
/// it was asked. What is not known is null. Times are UTC, as 2026-12-23T08:15:00Z.</para>
/// <para>Prometheus: gauges etcdha_cluster_…, with the labels cluster and endpoint; what is not known has no sample.
/// etcdha_cluster_state is 0 for Ok, 1 for Degraded, 2 for AtRisk, 3 for Unknown, 4 for NoQuorum, and
/// etcdha_cluster_checked_timestamp_seconds tells a file that nobody writes any more.</para>
/// <para>Nagios: one line with how many clusters are in each state, the fewest spare failures, the largest lag, the fullest database and
/// the days until the first certificate ends as performance data; of several clusters a line for each that is not Ok follows.</para>
/// </remarks>
/// <example>
/// <summary>A plugin for Nagios</summary>
/// <code>trap { "ETCD UNKNOWN - $_"; exit 3 };
/// $status = Get-Item ./etcd.yaml | Get-EtcdCluster -ErrorVariable failed | Export-EtcdStatus -Format Nagios;
/// if ($failed -and $status.ExitCode -ne 2) { "ETCD UNKNOWN - $failed"; exit 3 };
/// $status; exit $status.ExitCode</code>
/// <para>As a file that is run by pwsh -File: prints the line, and ends with 0, 1, 2 or 3; with 3 also where the module, or one of several
/// topologies, cannot be read.</para>
/// </example>
/// <example>
/// <summary>Metrics for Prometheus</summary>
/// <code>$topology | Get-EtcdCluster | Export-EtcdStatus -Format Prometheus -Path ./etcd.prom</code>
/// <para>Into the folder of node_exporter's --collector.textfile.directory, once a minute. A cluster whose topology cannot be read has no
/// samples: alert on absent(etcdha_cluster_state), too.</para>
/// </example>
/// <example>
/// <summary>JSON</summary>
/// <code>$topology | Get-EtcdCluster | Export-EtcdStatus -Format Json | ConvertFrom-Json</code>
/// <para>The same keys whatever is known.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdStatus", SupportsShouldProcess = true)]
[OutputType(typeof(string), typeof(FileInfo))]
public sealed class ExportEtcdStatusCommand : PSCmdlet
{
    private readonly List<EtcdClusterStatus> _clusters = [];

    /// <summary>Rows of Get-EtcdCluster.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true), ValidateNotNull]
    public EtcdClusterStatus[] InputObject { get; set; } = [];

    /// <summary>For whom: Json, Prometheus or Nagios.</summary>
    [Parameter(Mandatory = true)]
    public EtcdStatusFormat Format { get; set; }

    /// <summary>The file to write, taken literally. Default: none; the text goes to the pipeline.</summary>
    [Parameter, Alias("LiteralPath"), ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    public string? Path { get; set; }

    /// <summary>Writes the file object to the pipeline.</summary>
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
            // A text as it is: a view would break its lines.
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
