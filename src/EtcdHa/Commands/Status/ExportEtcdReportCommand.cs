using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Writes what a cluster is into one HTML page for people and paper, or JSON for programs: evidence for those who have to vouch
/// for it.</summary>
/// <remarks>
/// <para>Every host is looked at and every endpoint asked; nothing is changed. The report holds the topology, health with raft terms and
/// indexes, member and cluster IDs, versions of etcd, kubelet and container runtime, the image's digest, every certificate's serial number,
/// names and end, every file's hash, owner and mode, and who looked, where and when. Its top says whether the cluster is healthy, what
/// needs attention, and which certificate ends first.</para>
/// <para>There is no secret in it: of keys the hash of the file, of extra environment variables the names, of an extra argument that is a
/// password nothing. The page needs no other file, and no network. The JSON has a schema, etcd-report.schema.json, which is written beside
/// it unless -NoSchema is given, and a schemaVersion: while its first number stays, keys are added only.</para>
/// <para>A host that cannot be looked at is an error, and a row of the report that says why. Without a client certificate, as when only the
/// topology is there, the health is not asked, with a warning; -CaPath, -CertificatePath and -KeyPath name one. The report is always of the
/// whole cluster, whatever -Member says.</para>
/// </remarks>
/// <example>
/// <summary>One page and the JSON beside it</summary>
/// <code>$topology | Export-EtcdReport -Path ./report.html -Format Both</code>
/// <para>Writes report.html, report.json and the schema.</para>
/// </example>
/// <example>
/// <summary>A standing cluster of which only the topology file is left</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Export-EtcdReport -Path ./audit.html -CaPath ./ca.crt -CertificatePath ./client.crt -KeyPath
/// ./client.key</code>
/// <para>Queries the endpoints as a client with this certificate.</para>
/// </example>
/// <example>
/// <summary>Which certificates end in the next ninety days</summary>
/// <code>$file = Get-EtcdTopology -StagingPath ./etcd-staging | Export-EtcdReport -Path ./report.json -Force -PassThru; (Get-Content $file
/// -Raw | ConvertFrom-Json).certificates | Where-Object notAfter -LT (Get-Date).AddDays(90)</code>
/// <para>The JSON as objects.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdReport", SupportsShouldProcess = true, DefaultParameterSetName = OfCluster)]
[OutputType(typeof(FileInfo))]
public sealed class ExportEtcdReportCommand : PlanCommand
{
    private const string OfCluster = "Cluster";
    private const string OfRun = "Run";

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(10);

    private readonly List<EtcdRun?> _runs = [];
    private readonly List<EtcdBackup> _backups = [];

    private (string? Ca, string? Certificate, string? Key) _client;
    private string _path = "";
    private EtcdTopology? _topology;

    /// <summary>The topology, or the result of any earlier step, which carries it.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true), ValidateNotNull]
    [TopologyTransformation]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The file, taken literally. For both forms, the name that .html and .json are put to.</summary>
    [Parameter(Mandatory = true, Position = 0), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>The form: Html, Json or Both. Auto: by the file's name, Json for .json, else Html.</summary>
    [Parameter]
    public EtcdReportFormat Format { get; set; } = EtcdReportFormat.Auto;

    /// <summary>Folders that contain backups to list in the report. Wildcards are allowed. Default: none.</summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    public string[] BackupPath { get; set; } = [];

    /// <summary>Writes no schema beside JSON.</summary>
    [Parameter]
    public SwitchParameter NoSchema { get; set; }

    /// <summary>The CA certificate, PEM. Default: the staging folder's.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the staging folder's")]
    public string? CaPath { get; set; }

    /// <summary>The client certificate, PEM. Default: the healthcheck-client's of the staging folder.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the staging folder's")]
    public string? CertificatePath { get; set; }

    /// <summary>The client certificate's key, PEM. Default: the healthcheck-client's of the staging folder.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the staging folder's")]
    public string? KeyPath { get; set; }

    /// <summary>Replaces files that are there.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>Writes the file objects to the pipeline.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <summary>The result of Install-EtcdCluster, Invoke-EtcdPlan or Update-EtcdCluster. The report then has its plan and steps.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ParameterSetName = OfRun), ValidateNotNull]
    public EtcdOperation? Run { get; set; }

    private protected override string Activity => "Looking at hosts";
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

    private protected override void Collect() => _runs.Add(Run?.Details.OfType<EtcdRun>().LastOrDefault());

    private protected override void Check(EtcdTopology topology)
    {
        _topology ??= topology;
        if (!ReferenceEquals(_topology, topology))
        {
            throw new EtcdTopologyException(EtcdError.ReportOfSeveralClusters, _path) { Subject = topology };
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

        EtcdRun? run = _runs.FindLast(r => r is not null);
        var request = new PlanRequest(cluster.Topology, cluster.Topology.Members, cluster.StagingPath, run?.Plan.Settings ?? Settings);
        using EtcdClientCredentials? credentials = Credentials(cluster, out string? problem);
        HealthProbe probe = cluster.Probe();
        var reporter = new ClusterReporter(cluster.Context)
        {
            ControlPlane = await cluster.CheckControlPlaneAsync(cancellationToken),
            Backups = _backups,
        };
        ClusterReport report = await reporter.MakeAsync(
            request,
            run,
            credentials is null ? null : token => probe.CheckAllAsync(cluster.Topology, new EtcdAccess(credentials, AnswerTime), token),
            problem,
            Origin,
            cancellationToken);
        files.Write(report, withSchema: !NoSchema);

        // After the error of an unreachable host, the operator could otherwise assume that the export failed.
        if (report.Summary.Findings.Count(finding => finding.Severity == ReportSeverity.Problem) is > 0 and int problems)
        {
            cluster.Pipeline.WriteWarning(
                $"The report was written to {string.Join(" and ", files.Paths)}. It lists {ReportText.Counted(problems, "problem")}.");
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

    // Without a client certificate the rest of the report is still worth having.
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
