using EtcdHa.Completion;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>
/// Gets the health and status of one or more clusters. The status covers members, quorum, database, certificates, backups and advisories.
/// </summary>
/// <remarks>
/// <para>The default view is a summary of each cluster, with its problems and the commands to run next. Format-Table shows one row per
/// cluster, and Format-List shows all properties. The Quorum property has the details of the quorum and of each member.</para>
/// <para>A cluster of n voting members needs n / 2 + 1 healthy voting members for quorum.</para>
/// <para>The State property has one of five values. Ok means that all members are healthy, even if there is only one,
/// and no check failed or found a problem. Degraded means that the cluster tolerates the failure of a member, but has a problem. AtRisk
/// means that one more member failure would stop the cluster, or that a problem is critical. NoQuorum means that the cluster has lost
/// quorum. Unknown means that the state could not be determined, or that the members' addresses belong to a different cluster.</para>
/// <para>Through etcd, the cmdlet checks the quorum, each member's health and lag, the alarms, the database quota, and whether all members
/// have the same data. Over SSH, it checks each host's free disk space, data files, certificates and keys, kubelet, dangerous etcd
/// flags and unfinished operations, and whether the followers can reach each other. It also checks the scheduled backups, and reads the
/// last 15 minutes of etcd's log for slow writes, elections, restarts and certificate errors. A check that was skipped or has failed is
/// listed with the reason.</para>
/// <para>The cmdlet checks that Kubernetes can use the cluster. On each control plane host, it sends read-only requests with kubectl, and
/// compares the API server's cache with etcd. After a bad answer, it names the first broken link: the process, --etcd-servers, the
/// connection or a certificate. It logs in only to the members' hosts and to the hosts under controlPlane in the topology. It shows the
/// addresses of other API servers that etcd's data names, with the command that lists them. If Kubernetes has used the cluster and no API
/// server does now, the state is not Ok, unless the controlPlane list is empty.</para>
/// <para>With -Detailed, the cmdlet also compares each host's files with the topology, determines the pending changes, and compares the
/// kubelet versions and image digests of the hosts. Its view also has everything that the default view only counts. Pipe that
/// result to Export-EtcdStatus -Format Html for a report.</para>
/// <para>The Findings property has the results. Each finding has a stable Id, a Severity, the Evidence, a Runbook and its Actions. An
/// action is for now, for later, or blocked. A blocked action has its Blocker instead of a command. The NextSteps property lists the
/// actions that can run: use the first one whose Condition is true, and then run the cmdlet again.</para>
/// <para>The Copies property lists every copy of the data: the members' databases, other etcd data on their hosts, scheduled backups,
/// undo snapshots, and the files in -BackupPath. Each copy has an Action that uses it, or the Reason why it cannot be used.</para>
/// <para>During the hold after the restore of a salvaged backup, the ObjectRisks property lists the objects that Kubernetes would delete
/// if the hold ended now. See about_EtcdHa_DamagedDatabase.</para>
/// <para>The cmdlet changes no host. If it finds that the cluster may have lost data, it notes that in the staging folder, so that the
/// finding stays until you answer it.</para>
/// <para>The cmdlet queries etcd with the healthcheck-client certificate from the staging folder or from a member's
/// host. It connects directly, and otherwise through an SSH tunnel. Use -SkipHostCheck if you cannot log in to the hosts. What does not
/// answer within -Timeout is reported as unknown. Several clusters are queried in parallel. If a topology cannot be read, the cmdlet
/// writes a non-terminating error.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <example>
/// <summary>Check the health of a cluster</summary>
/// <code>Get-EtcdCluster ./etcd.yaml</code>
/// <para>Shows the cluster's state, members and problems, and the commands to run next.</para>
/// </example>
/// <example>
/// <summary>List all clusters, the worst state first</summary>
/// <code>Get-ChildItem ./clusters/*/etcd.yaml | Get-EtcdCluster | Sort-Object State -Descending | Format-Table</code>
/// <para>Shows one row per cluster. In this example, each folder under ./clusters holds the topology file and the staging folder of one
/// cluster.</para>
/// </example>
/// <example>
/// <summary>Check the quorum before you shut down a host</summary>
/// <code>(Get-EtcdCluster ./etcd.yaml).Quorum</code>
/// <para>Shows how many members can fail at the same time without loss of quorum. To check whether a specific member can be stopped, use
/// Test-EtcdQuorum.</para>
/// </example>
/// <example>
/// <summary>Find the clusters that have no verified backup from today</summary>
/// <code>Get-EtcdCluster ./etcd.yaml -BackupPath . | Where-Object VerifiedBackup -LT (Get-Date).Date</code>
/// <para>The output also includes clusters that have no backup at all. Their VerifiedBackup property is empty, and PowerShell treats an
/// empty value as less than any date.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdCluster", DefaultParameterSetName = StatusSet)]
[OutputType(typeof(EtcdClusterStatus))]
public sealed class GetEtcdClusterCommand : ClusterCommand
{
    private const string StatusSet = "Status";

    private readonly List<string> _backupPaths = [];
    private readonly HashSet<string> _givenPaths = [];
    private readonly List<EtcdBackup> _backups = [];

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always queries the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>
    /// The backups of the clusters, as folders or files. If a cluster may need a restore, snapshots from etcdctl are read too. Wildcards
    /// are allowed. An unreadable folder causes an error, but the clusters are still queried.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), BackupPath]
    [SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    public string[] BackupPath { get; set; } = [];

    /// <summary>
    /// Connects to the members' etcd ports only through SSH, without trying them directly. Setting throughSsh in the topology has the
    /// same effect.
    /// </summary>
    [Parameter]
    public SwitchParameter ThroughSsh { get; set; }

    /// <summary>
    /// Queries only etcd, and does not inspect the hosts over SSH. Disk space, certificate files, settings, unfinished operations,
    /// scheduled backups and the control plane are then listed as not checked.
    /// </summary>
    [Parameter(ParameterSetName = StatusSet)]
    public SwitchParameter SkipHostCheck { get; set; }

    /// <summary>
    /// Also checks each host's files, pending changes, kubelet version and image digest. The HTML report of Export-EtcdStatus shows them.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(Detailed))]
    public SwitchParameter Detailed { get; set; }

    /// <summary>
    /// How long to wait for the status of each cluster. Most of this time is for hosts and members that are connected but slow. A dead host
    /// costs at most a third of it, and 10 seconds by default. Specify a duration such as 90s or 5m, or a number of seconds. Time at a
    /// passphrase prompt counts toward the timeout.
    /// </summary>
    [Parameter, Duration(1, 3600), PSDefaultValue(Help = "60 seconds")]
    public TimeSpan Timeout { get; set; } = FactLimits.DefaultTimeout;

    /// <summary>
    /// The maximum number of clusters to query in parallel. Results keep the order of the pipeline. Logins and TLS handshakes keep this
    /// computer's processors busy, so a much higher limit uses up the time that the members have to answer.
    /// </summary>
    [Parameter, ValidateRange(1, 256), PSDefaultValue(Help = "4 for each processor, at most 32")]
    public override int ClusterThrottleLimit { get; set; } = Math.Min(32, 4 * Environment.ProcessorCount);

    /// <summary>Hides the inherited parameter, because a cluster that cannot be queried is a result and not a failure.</summary>
    public override int? FailureLimit { get; set; }

    private protected override string Activity => "Querying clusters";
    private protected override StagingUse Staging => StagingUse.None;
    private protected override bool ContinuesOnError => true;

    private protected override void Begin()
    {
        if (SkipHostCheck)
        {
            this.RefuseParameter(nameof(ThrottleLimit), "with -SkipHostCheck, because no host is inspected");
        }
    }

    // The folders are read at the first input, because an earlier cmdlet in the pipeline may write a backup.
    private protected override void Collect()
    {
        foreach (string given in BackupPath.Where(_givenPaths.Add))
        {
            IReadOnlyList<string> paths = [];
            this.Attempt(given, () => paths = FilePaths.Existing(this, given, literal: false));
            _backupPaths.AddRange(paths);
            foreach (string path in paths)
            {
                this.Attempt(path, () => _backups.AddRange(BackupListing.ReadDescribed(path, WriteWarning)));
            }
        }
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        StatusOptions options = new()
        {
            Limits = FactLimits.Within(Timeout),
            ThrottleLimit = ThrottleLimit,
            IsThroughSsh = ThroughSsh,
            Depth = Detailed ? StatusDepth.Detailed : StatusDepth.Status,
            SkipsHosts = SkipHostCheck,
            Backups = _givenPaths.Count > 0 ? _backups : null,
            BackupFolder = _backupPaths.Find(Directory.Exists),
            OtherFiles = SnapshotSearch.OthersIn(_backupPaths, _backups),
            Snapshots =
            [
                .. from backup in _backups
                   where (backup.IsVerified || backup.Snapshot.Integrity == EtcdSnapshotIntegrity.Salvaged) && !backup.IsEncrypted
                   select new SavedSnapshot(backup.Snapshot, backup),
            ],
        };
        cluster.Pipeline.WriteObject(await cluster.ReadStatusAsync(options, cancellationToken));
    }
}
