using System.Security;
using EtcdHa.Async;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Exports cluster status for monitoring, or as a report or a support bundle. The formats include Prometheus,
/// Nagios, JSON and HTML.</summary>
/// <remarks>
/// <para>The cmdlet returns one string for all clusters. With -Path, the cmdlet writes the text to a file instead. An existing file is
/// replaced atomically, but an HTML report or a support bundle only with -Force.</para>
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
/// <para>The Prometheus output has gauges whose names start with etcdha_cluster_. These gauges have two labels, "cluster" and
/// "endpoint". A sample is omitted if its value is unknown. The gauge etcdha_cluster_state is 0 for Ok, 1 for Degraded, 2 for AtRisk, 3 for
/// Unknown, and 4 for NoQuorum. Use the gauge etcdha_cluster_checked_timestamp_seconds to detect a metrics file that is no longer
/// updated, and etcdha_cluster_backup_age_seconds to detect missing backups. The gauges whose names start with etcdha_member_ have a
/// sample for each member, with the further label "member".</para>
/// <para>The first line of the Nagios output shows the number of clusters in each state. The performance data on that line shows the lowest
/// fault tolerance, the largest replication lag, the usage of the fullest database, and the days until the first certificate expires. If
/// there are several clusters, one more line follows for each cluster that is not Ok.</para>
/// <para>The HTML report covers one cluster, and is a self-contained page that works offline. It starts with a summary: whether the cluster
/// is healthy, what needs attention, and which certificate expires first. It then shows the members, hosts, backups, pending changes,
/// certificates, topology and files. For a complete report, use Get-EtcdCluster -Detailed. The report contains no secrets: private keys
/// appear only as hashes, extra environment variables only by name, and passwords in etcd's extra arguments are omitted.</para>
/// <para>A support bundle covers one cluster, and is a zip file that only you can read. It has the status as text, JSON and HTML, and the
/// workstation's journal. For each member, the cmdlet logs in to the host and adds the last 10,000 log entries of etcd and of the kubelet,
/// the manifest, the systemd units and the host's journal. If a host is unreachable, the cmdlet still writes the bundle, lists the host in
/// omissions.txt, and writes a non-terminating error.</para>
/// <para>The bundle has no private key, password or etcd value. The logs are redacted as by Get-EtcdLog. Manifests and units lose their
/// comments, the values of environment variables, and the passwords and tokens in flags and URLs. The bundle does contain host names,
/// addresses, user names and the names of etcd keys.</para>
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
/// <code>Get-EtcdCluster ./etcd.yaml | Export-EtcdStatus -Format Prometheus -Path ./etcd.prom</code>
/// <para>Run this command every minute, with a path in node_exporter's --collector.textfile.directory. If a cluster's topology cannot be
/// read, the file has no samples for that cluster. To detect this, also alert on absent(etcdha_cluster_state).</para>
/// </example>
/// <example>
/// <summary>Export the status as JSON</summary>
/// <code>Get-EtcdCluster ./etcd.yaml | Export-EtcdStatus -Format Json | ConvertFrom-Json</code>
/// <para>The output always has the same keys, even if values are unknown.</para>
/// </example>
/// <example>
/// <summary>Create a report for a ticket or an audit</summary>
/// <code>Get-EtcdCluster ./etcd.yaml -Detailed | Export-EtcdStatus -Format Html -Path ./report.html</code>
/// <para>Writes one HTML page.</para>
/// </example>
/// <example>
/// <summary>Create a support bundle</summary>
/// <code>Get-EtcdCluster ./etcd.yaml -Detailed | Export-EtcdStatus -Format SupportBundle -Path ./support.zip</code>
/// <para>Writes a zip file with the status, logs, manifests and journals. This also works when etcd is down.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdStatus", SupportsShouldProcess = true, DefaultParameterSetName = "Text")]
[OutputType(typeof(string), typeof(FileInfo))]
public sealed class ExportEtcdStatusCommand : AsyncCmdlet
{
    private readonly List<EtcdClusterStatus> _clusters = [];
    private SshConnectionLease? _connections;
    private string? _confirmedBundle;

    /// <summary>The results of Get-EtcdCluster.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true), ValidateNotNull]
    public EtcdClusterStatus[] InputObject { get; set; } = [];

    /// <summary>The output format: Json, Prometheus, Nagios, Html or SupportBundle. A support bundle needs -Path.</summary>
    [Parameter(Mandatory = true)]
    public EtcdStatusFormat Format { get; set; }

    /// <summary>The path of the file to write. Wildcards are not expanded. By default, the text is written to the pipeline.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Path)), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string? Path { get; set; }

    /// <summary>
    /// Replaces an existing HTML report or support bundle. Files in the other formats are always replaced, because monitoring jobs repeat.
    /// </summary>
    [Parameter(ParameterSetName = nameof(Path))]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns a FileInfo object for the file that the cmdlet wrote.</summary>
    [Parameter(ParameterSetName = nameof(Path))]
    public SwitchParameter PassThru { get; set; }

    /// <summary>The SSH user name and password, for a support bundle. The password is also used for sudo.</summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo, for a support bundle. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys, for a support bundle. By default, the cmdlet prompts for it.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        if (Format != EtcdStatusFormat.SupportBundle)
        {
            return;
        }

        if (Path is null)
        {
            this.Terminate(ErrorRecords.From(new EtcdTopologyException(EtcdError.BundlePathRequired), Format));
        }

        _connections = RunspaceConnections.Take();
    }

    /// <inheritdoc/>
    protected override void ProcessRecord() => _clusters.AddRange(InputObject);

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        if (Format != EtcdStatusFormat.SupportBundle)
        {
            this.Require(Path, Export);
            return;
        }

        this.Require(Path, () =>
        {
            StatusReport.Only(_clusters);
            _confirmedBundle = ConfirmFile("Write the support bundle");
        });
        if (_confirmedBundle is not null)
        {
            base.EndProcessing();
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _connections?.Dispose();
    }

    private protected override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        EtcdTopology topology = _clusters[0].Topology;
        var bundle = new SupportBundle(_clusters[0]);
        SshTargetResolver targets = SshParameters.Targets(Credential, SudoPassword, KeyPassphrase, WorkToken);
        ISshConnector connector = _connections!.Connector(pipeline, ListedHosts.NamesIn(topology));
        await using var hosts = new ClusterHosts(connector, member => targets.Resolve(member, topology));
        await Task.WhenAll(topology.Members.Select(member => bundle.AddHostAsync(hosts, member, cancellationToken)));
        WorkstationFile.WritePrivate(_confirmedBundle!, bundle.ToZip());
        if (PassThru)
        {
            pipeline.WriteFile(_confirmedBundle!);
        }

        // The errors come last, so that the bundle is also written with -ErrorAction Stop.
        var errors = new HostErrors(pipeline);
        foreach ((EtcdMember member, EtcdHaException error) in bundle.Failures)
        {
            errors.Write(error, member.Name, member.Name);
        }
    }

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

        if (ConfirmFile("Write the status") is not { } file)
        {
            return;
        }

        WorkstationFile.WriteAtomically(file, text + "\n");
        if (PassThru)
        {
            FilePaths.Write(this, file);
        }
    }

    // Returns null if the user declines, and with -WhatIf.
    private string? ConfirmFile(string action)
    {
        string file = FilePaths.New(this, Path!);
        bool isKept = Format is EtcdStatusFormat.Html or EtcdStatusFormat.SupportBundle;
        if (isKept && !Force && File.Exists(file))
        {
            throw new EtcdStagingException(EtcdError.FileAlreadyExists, file);
        }

        return this.ConfirmChange(file, action) ? file : null;
    }
}
