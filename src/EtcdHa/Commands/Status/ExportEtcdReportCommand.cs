using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Creates an audit report of a cluster as an HTML page or a JSON file.</summary>
/// <remarks>
/// <para>The cmdlet inspects every host and queries every etcd member. It changes nothing on the hosts. The report starts with a summary:
/// whether the cluster is healthy, what needs attention, and which certificate expires first.</para>
/// <para>After the summary, the report shows the topology, the member and cluster IDs, and each member's health, Raft term and Raft index.
/// It shows the digest of the etcd image and the versions of etcd, the kubelet and the container runtime. For each certificate, it lists
/// the serial number, names and expiration date. For each inspected file, it lists the hash, owner and mode. The report also records who
/// created it, where and when.</para>
/// <para>The report contains no secrets. For private key files, it shows only hashes. For extra environment variables, it shows only the
/// names. Passwords in etcd's extra arguments are omitted. The HTML page is self-contained and works offline.</para>
/// <para>Unless you use -NoSchema, the cmdlet writes the JSON schema etcd-report.schema.json next to the JSON report. Future reports may
/// have additional JSON properties. Existing properties are not removed or renamed unless the major number of the report's schemaVersion
/// changes.</para>
/// <para>If a host cannot be inspected, the cmdlet writes an error, and the report shows the reason. If no etcd client certificate is
/// available, the cmdlet skips the health check and writes a warning. To provide a client certificate, use -CaPath, -CertificatePath and
/// -KeyPath. The report always covers the whole cluster.</para>
/// </remarks>
/// <example>
/// <summary>Create an HTML report and a JSON report</summary>
/// <code>$topology | Export-EtcdReport -Path ./report.html -Format Both</code>
/// <para>Writes report.html, report.json and the schema.</para>
/// </example>
/// <example>
/// <summary>Create a report without a staging folder</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Export-EtcdReport -Path ./audit.html -CaPath ./ca.crt -CertificatePath ./client.crt -KeyPath
/// ./client.key</code>
/// <para>Connects to the etcd members with the client certificate in client.crt.</para>
/// </example>
/// <example>
/// <summary>Find certificates that expire in the next 90 days</summary>
/// <code>$file = Get-EtcdMemberIdentity -StagingPath ./etcd-staging | Export-EtcdReport -Path ./report.json -Force -PassThru;
/// (Get-Content $file -Raw | ConvertFrom-Json).certificates | Where-Object notAfter -LT (Get-Date).AddDays(90)</code>
/// <para>Reads the JSON report and filters its certificates.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdReport", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(FileInfo))]
public sealed class ExportEtcdReportCommand : PlanCommand
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    private readonly List<EtcdBackup> _backups = [];

    private (string? Ca, string? Certificate, string? Key) _client;
    private string _path = "";
    private EtcdTopology? _topology;

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The path of the report. Wildcards are not expanded. With -Format Both, the files get the extensions .html and .json.
    /// </summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set => field = this.BindOnce(value); } = "";

    /// <summary>The format: Html, Json or Both. Auto selects Json for a .json file, and Html otherwise.</summary>
    [Parameter]
    public EtcdReportFormat Format { get; set; } = EtcdReportFormat.Auto;

    /// <summary>Folders that contain backups to list in the report. Wildcards are allowed. Default: none.</summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    public string[] BackupPath { get; set; } = [];

    /// <summary>Does not write the JSON schema file, which is otherwise saved next to a JSON report.</summary>
    [Parameter]
    public SwitchParameter NoSchema { get; set; }

    /// <summary>The path of the CA certificate, in PEM format. The default is the CA certificate in the staging folder.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "from the staging folder")]
    public string? CaPath { get; set; }

    /// <summary>
    /// The path of the client certificate, in PEM format. The default is the healthcheck-client certificate in the staging folder.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "from the staging folder")]
    public string? CertificatePath { get; set; }

    /// <summary>The path of the client key, in PEM format. The default is the healthcheck-client key in the staging folder.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "from the staging folder")]
    public string? KeyPath { get; set; }

    /// <summary>Overwrites existing files.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns the files that were written.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hides the inherited parameter, because a report covers one cluster.</summary>
    public override int ClusterThrottleLimit { get; set; } = 1;

    /// <summary>Hides the inherited parameter, because a report covers one cluster.</summary>
    public override int? FailureLimit { get; set; }

    private protected override string Activity => "Inspecting hosts";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Begin()
    {
        this.Require(Path, () =>
        {
            _path = FilePaths.New(this, Path);
            string? Absolute(string? path) => FilePaths.NewOrNull(this, path);
            _client = (Absolute(CaPath), Absolute(CertificatePath), Absolute(KeyPath));
        });
        foreach (string path in BackupPath)
        {
            this.Attempt(path, () => _backups.AddRange(FilePaths.Existing(this, path, literal: false).SelectMany(BackupFiles.FindIn)));
        }
    }

    private protected override void Check(EtcdTopology topology)
    {
        _topology ??= topology;
        if (!ReferenceEquals(_topology, topology))
        {
            throw new EtcdTopologyException(EtcdError.SingleClusterRequired, _path) { Subject = topology };
        }
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        var files = new ReportFiles(_path, Format);
        if (!await cluster.Pipeline.ShouldProcessAsync(string.Join(", ", files.Paths), "Write the report"))
        {
            return;
        }

        if (!Force)
        {
            files.RequireFree();
        }

        var request = new PlanRequest(cluster.Topology, cluster.Topology.Members, cluster.StagingPath, Settings);
        using EtcdClientCredentials? credentials = Credentials(cluster, out string? problem);
        HealthProbe probe = cluster.Probe();
        StatusOptions options = new() { Backups = BackupPath.Length > 0 ? _backups : null, Parts = FactParts.Status };
        var reporter = new ClusterReporter(cluster.Context, await cluster.ReadFactsAsync(options, cancellationToken));
        ClusterReport report = await reporter.MakeAsync(
            request,
            credentials is null
                ? null
                : token => probe.CheckAllAsync(cluster.Topology, new EtcdAccess(credentials, ResponseTimeout), token),
            problem,
            Origin,
            cancellationToken);
        files.Write(report, withSchema: !NoSchema);

        // If the report lists problems, tell the user that it was still written. After an error about an unreachable host, the user could
        // otherwise assume that the export failed.
        if (report.Summary.Findings.Count is > 0 and int problems)
        {
            cluster.Pipeline.WriteWarning(
                $"The report was written to {string.Join(" and ", files.Paths)}. It lists {Plural.Of(problems, "problem")}.");
        }

        foreach (string path in files.Paths)
        {
            cluster.Pipeline.WriteVerbose($"{path}: written");
            if (PassThru)
            {
                cluster.Pipeline.WriteFile(path);
            }
        }
    }

    // Returns the client certificate for the report's etcd health check. Returns null if no certificate is available; the report then omits
    // the health check.
    private EtcdClientCredentials? Credentials(ClusterWork cluster, out string? problem)
    {
        problem = null;
        try
        {
            EtcdMember first = cluster.Topology.Members[0];
            return ClientCertificateFiles.Read(
                cluster.StagingPath, cluster.Topology, first, EtcdClientIdentity.Healthcheck, _client.Ca, _client.Certificate, _client.Key);
        }
        catch (EtcdCertificateException e) when (_client is (null, null, null) && e.Id == EtcdError.ClientCertificateMissing)
        {
            problem = e.Message;
            cluster.Pipeline.WriteWarning($"The report does not include a health check: {e.Message}");
            return null;
        }
    }

    private static ReportOrigin Origin => new(
        default, Environment.UserName, Environment.MachineName, typeof(ExportEtcdReportCommand).Assembly.GetName().Version!.ToString(3));
}
