using System.Security;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Verifies a backup snapshot and shows its contents, without etcdctl or etcdutl.</summary>
/// <remarks>
/// <para>The cmdlet checks every database page and the SHA-256 checksum at the end of the snapshot file. The command "etcdctl snapshot
/// status" does not check that checksum.</para>
/// <para>The Integrity property of the output has one of four values. Verified means that the file is exactly what etcd wrote. NoChecksum
/// means that the database is intact but has no checksum, for example because it was copied from a data directory. Invalid means that the
/// file is damaged. The Findings property shows where the damage is. Salvaged means that Repair-EtcdDatabase wrote the file. Such a
/// file can be restored, but does not pass.</para>
/// <para>With -Topology, the cmdlet compares the hash of the snapshot's data with the hash that the running members compute for the same
/// revision. The HashCheck property is then Match, Mismatch or Compacted. Compacted means that the members have already compacted that
/// revision. Compacted does not indicate a problem with the file.</para>
/// <para>With -Boot, the cmdlet tests a restore. It starts a temporary etcd from the snapshot on a member's host, with that member's etcd
/// image. The cmdlet checks the data hash and the keys of the temporary etcd, and tests a write. It then stops and removes the temporary
/// etcd.</para>
/// <para>Only root on that host can reach the temporary etcd, and the running member is not affected. The restore test needs free space in
/// /var/lib on the host: twice the snapshot size plus 1 GiB. The host also needs ctr, podman or docker.</para>
/// <para>With -Usage, the cmdlet instead lists what fills the database: the keys and bytes of each Kubernetes resource type, and then of
/// each namespace, largest first. Size is the current data, which you must delete to free its space. OldSize is the old revisions, which a
/// compaction removes. Keys outside /registry are grouped by their first path segment. No values and no object names are shown.</para>
/// <para>Use Format-List to see all details of a snapshot, such as its members, alarms and versions. The details include the hashes that
/// "etcdctl snapshot status" and "etcdctl endpoint hashkv" report.</para>
/// <para>Each result has the property Passed. Failed checks also cause one non-terminating error, after the results. With -Quiet, the
/// cmdlet returns one Boolean instead of both.</para>
/// <para>See about_EtcdHa_Backup.</para>
/// </remarks>
/// <example>
/// <summary>Verify all snapshots in a folder</summary>
/// <code>Test-EtcdSnapshot -BackupPath ./backups</code>
/// <para>Returns one row for each file.</para>
/// </example>
/// <example>
/// <summary>Compare snapshots with the running cluster</summary>
/// <code>Test-EtcdSnapshot ./backups/*.db -Topology ./etcd.yaml</code>
/// <para>The HashCheck property is Match if the snapshot matches the data of the cluster.</para>
/// </example>
/// <example>
/// <summary>Test that etcd starts from the newest backup</summary>
/// <code>(Get-EtcdBackup ./backups)[0] | Test-EtcdSnapshot -Topology ./etcd.yaml -Boot -ErrorAction Continue |
/// Select-Object -ExpandProperty Boot</code>
/// <para>The HasSameData property is true if the temporary etcd returned the same data as the snapshot file contains.</para>
/// </example>
/// <example>
/// <summary>Find out what fills the database</summary>
/// <code>Backup-EtcdCluster ./etcd.yaml ./backups | Test-EtcdSnapshot -Usage</code>
/// <para>The list is computed on the workstation. The command also works while the NOSPACE alarm is active.</para>
/// </example>
/// <example>
/// <summary>Fail a script if a snapshot is not valid</summary>
/// <code>if (-not (Test-EtcdSnapshot ./backups/*.db -Quiet)) { exit 1 }</code>
/// <para>With -Quiet, the cmdlet returns $true if every file passes the integrity check.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdSnapshot", SupportsShouldProcess = true, DefaultParameterSetName = ByPath)]
[OutputType(typeof(EtcdSnapshot), typeof(EtcdSnapshotUsage), typeof(bool))]
public sealed class TestEtcdSnapshotCommand : AsyncCmdlet
{
    private const string ByPath = "Path";
    private const string ByLiteralPath = "LiteralPath";
    private const string ByPathWithCluster = "PathWithCluster";
    private const string ByLiteralPathWithCluster = "LiteralPathWithCluster";
    private const string ByPathWithUsage = "PathWithUsage";
    private const string ByLiteralPathWithUsage = "LiteralPathWithUsage";
    private const int ThrottleLimit = 32;

    private readonly List<string> _files = [];
    private string _staging = "";

    /// <summary>The snapshot files, or folders with backups. Wildcards are allowed.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByPath)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = ByPathWithCluster)]
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = ByPathWithUsage)]
    [Alias("BackupPath"), BackupPath, SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[] Path { get; set; } = [];

    /// <summary>The snapshot files, or folders with backups. Wildcards are not expanded.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByLiteralPath)]
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByLiteralPathWithCluster)]
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByLiteralPathWithUsage)]
    [Alias("PSPath")]
    [ValidateNotNullOrEmpty]
    public string[] LiteralPath { get; set; } = [];

    /// <summary>The topology of the running cluster to compare the snapshots with.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByPathWithCluster)]
    [Parameter(Mandatory = true, ParameterSetName = ByLiteralPathWithCluster)]
    [ValidateNotNull, TopologyTransformation]
    public EtcdTopology? Topology { get; set; }

    /// <summary>Also starts a temporary etcd from the snapshot on a member's host. Requires -Topology.</summary>
    [Parameter]
    public SwitchParameter Boot { get; set; }

    /// <summary>
    /// The member on whose host the temporary etcd starts. This parameter implies -Boot. The default is a healthy follower.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "a healthy follower")]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string? BootMember { get; set; }

    /// <summary>The staging folder that contains the client certificates. The default is etcd-staging next to the topology file.</summary>
    [Parameter(ParameterSetName = ByPathWithCluster), Parameter(ParameterSetName = ByLiteralPathWithCluster)]
    [ValidateNotNullOrEmpty, PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <summary>The SSH user name and password. They are used for -Boot, and if the members are reachable only through SSH.</summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <summary>
    /// Makes the cmdlet return one Boolean for all snapshots, instead of one result object per snapshot. The value is $true if every
    /// snapshot passes the integrity check. With -Topology, the value is $false if a snapshot's hash differs from the cluster's hash. With
    /// -Boot, the value is $true only if the temporary etcd that is started from each snapshot also returns that snapshot's data.
    /// </summary>
    [Parameter(ParameterSetName = ByPath), Parameter(ParameterSetName = ByLiteralPath)]
    [Parameter(ParameterSetName = ByPathWithCluster), Parameter(ParameterSetName = ByLiteralPathWithCluster)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>
    /// Lists the keys and bytes in each snapshot by Kubernetes resource type and by namespace, largest first. A damaged snapshot is an
    /// error.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = ByPathWithUsage)]
    [Parameter(Mandatory = true, ParameterSetName = ByLiteralPathWithUsage)]
    public SwitchParameter Usage { get; set; }

    private bool Boots => Boot || BootMember is not null;

    /// <inheritdoc/>
    protected override void BeginProcessing() => Verdict = new(Quiet);

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.RequireValid(Topology);
        bool literal = ParameterSetName is ByLiteralPath or ByLiteralPathWithCluster or ByLiteralPathWithUsage;
        foreach (string path in literal ? LiteralPath : Path)
        {
            int before = _files.Count;
            this.Attempt(path, () => _files.AddRange(FilePaths.Existing(this, path, literal).SelectMany(one => SnapshotSearch.At(one))));
            if (_files.Count == before)
            {
                Verdict!.MarkIncomplete();
            }
        }
    }

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        this.Require(Topology ?? (object)_files, () =>
        {
            if (Boots && Topology is null)
            {
                throw new EtcdTopologyException(EtcdError.BootRequiresTopology);
            }

            if (Topology is not null && BootMember is not null
                && !Topology.Members.Any(m => m.Name.Equals(BootMember, StringComparison.OrdinalIgnoreCase)))
            {
                throw new EtcdTopologyException(EtcdError.MemberNotFound, BootMember, string.Join(", ", Topology.Members));
            }

            _staging = FilePaths.New(this, StagingPath ?? MemberCommand.DefaultStagingOf(Topology));
        });
        base.EndProcessing();
    }

    private protected override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        if (Usage)
        {
            await ListUsageAsync(pipeline, cancellationToken);
        }
        else if (Topology is null)
        {
            await TestAsync(pipeline, Task.FromResult, null, cancellationToken);
        }
        else if (_files.Count > 0)
        {
            SshTargetResolver targets = SshParameters.Targets(Credential, SudoPassword, KeyPassphrase, WorkToken);
            EtcdTopology topology = TopologyResolver.Resolve(Topology, _staging);
            using SshConnectionLease connections = SshConnectionLease.Unshared();
            ListedHosts connector = connections.Connector(pipeline, ListedHosts.NamesIn(topology));
            await using var cluster =
                new ClusterWork(topology, topology.Members, _staging, ThrottleLimit, "Querying members", pipeline, connector, targets);
            ClusterView view = await cluster.Context.ObserveAsync([], cancellationToken);
            Task<EtcdSnapshot> Compare(EtcdSnapshot snapshot) => SnapshotVerifier.CompareAsync(
                cluster.Etcd, view, snapshot, warning => pipeline.WriteWarning($"{snapshot.Path}: {warning}"), cancellationToken);
            async Task<EtcdSnapshotBoot?> StartAsync(EtcdSnapshot snapshot)
            {
                EtcdMember member = HostOf(view);
                await cluster.GuardAsync(new(ClusterOperation.Auxiliary, [member]), null, cancellationToken);
                string host = $"{member} ({cluster.Hosts.NameOf(member)})";
                if (!await pipeline.ShouldProcessAsync(host, $"Start a temporary etcd from {snapshot.Path}"))
                {
                    return null;
                }

                return await SnapshotVerifier.BootAsync(cluster.Hosts, topology, member, snapshot, cluster.Events, cancellationToken);
            }

            await TestAsync(pipeline, Compare, Boots ? StartAsync : null, cancellationToken);
        }
    }

    private async Task TestAsync(
        IPipeline pipeline, Func<EtcdSnapshot, Task<EtcdSnapshot>> compare, Func<EtcdSnapshot, Task<EtcdSnapshotBoot?>>? boot,
        CancellationToken cancellationToken)
    {
        foreach (string path in _files)
        {
            bool isChecked = false;
            await pipeline.AttemptAsync(path, async () =>
            {
                EtcdSnapshot snapshot = await compare(SnapshotVerifier.Read(path, cancellationToken));
                if (boot is not null && snapshot.Integrity != EtcdSnapshotIntegrity.Invalid)
                {
                    // If the temporary etcd does not start, still return the results of the other checks.
                    EtcdSnapshot read = snapshot;
                    snapshot = read with { HasBootFailed = true };
                    await pipeline.AttemptAsync(path, async () => snapshot = read with { Boot = await boot(read) });
                }

                isChecked = boot is null || snapshot.Boot is not null;
                pipeline.WriteObject(snapshot);
                if (Explain(snapshot.HashCheck) is { } explained)
                {
                    pipeline.WriteWarning($"{path}: {explained}");
                }
            });
            if (!isChecked)
            {
                Verdict!.MarkIncomplete();
            }
        }
    }

    private async Task ListUsageAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach (string path in _files)
        {
            await pipeline.AttemptAsync(path, () =>
            {
                foreach (EtcdSnapshotUsage row in SnapshotVerifier.ReadUsage(path, cancellationToken))
                {
                    pipeline.WriteObject(row);
                }

                return Task.CompletedTask;
            });
        }
    }

    // Prefers a healthy follower, because the leader has the highest load.
    private EtcdMember HostOf(ClusterView view)
    {
        IReadOnlyList<EtcdMember> members = view.Quorum.Topology.Members;
        string? healthy = view.Quorum.Members.Where(m => m is { ServingState: EtcdServingState.Serving, Member: not null })
            .MinBy(m => m.IsLeader)?.Member?.Name;
        return members.FirstOrDefault(m => m.Name.Equals(BootMember ?? healthy, StringComparison.OrdinalIgnoreCase)) ?? members[0];
    }

    private static string? Explain(EtcdSnapshotHashCheck verification) => verification switch
    {
        EtcdSnapshotHashCheck.Mismatch => "The snapshot does not match the members' data at the same revision. The cluster has lost data, "
            + "a member is corrupt, or the snapshot is from another cluster. Run Get-EtcdCluster with -BackupPath.",
        EtcdSnapshotHashCheck.Compacted => "The snapshot cannot be compared with the cluster, because the members have compacted the "
            + "snapshot's revision. Backup-EtcdCluster compares each new snapshot with the cluster at backup time.",
        EtcdSnapshotHashCheck.Unknown => "No member returned a hash for the snapshot's revision. "
            + "Run Test-EtcdClusterHealth to check the members.",
        _ => null,
    };
}
