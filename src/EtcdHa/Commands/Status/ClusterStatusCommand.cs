using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>The base class of cmdlets that query the status of many clusters in parallel.</summary>
public abstract class ClusterStatusCommand : SshCommand
{
    private readonly List<string> _backupFolders = [];

    /// <inheritdoc/>
    /// <remarks>Not a parameter: the cmdlet always queries the whole cluster.</remarks>
    public sealed override string[]? Member { get; set; }

    /// <summary>
    /// The folders to search for each cluster's backups. A backup with a higher revision than its cluster shows that data was lost.
    /// Wildcards are allowed. An unreadable folder causes an error, but the clusters are still queried.
    /// </summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    public string[] BackupPath { get; set; } = [];

    /// <summary>
    /// Connects to the members' etcd ports through SSH instead of directly. Setting throughSsh in the topology has the same effect.
    /// </summary>
    [Parameter]
    public SwitchParameter ThroughSsh { get; set; }

    /// <summary>
    /// Queries only etcd, and does not inspect the hosts over SSH. Disk space, certificate files, settings, unfinished operations,
    /// scheduled backups and the control plane are then listed as not checked.
    /// </summary>
    [Parameter]
    public SwitchParameter SkipHostCheck { get; set; }

    /// <summary>
    /// How long to wait for the status of each cluster. A member has a quarter of this time to respond, and a host has half. Specify a
    /// duration such as 90s or 5m, or a number of seconds. If your SSH key is encrypted, pass -KeyPassphrase, because time spent at a
    /// passphrase prompt counts toward the timeout.
    /// </summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>The maximum number of clusters to query in parallel.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = 32;

    private protected sealed override string? Effect => null;
    private protected sealed override StagingUse Staging => StagingUse.None;
    private protected sealed override bool IsPerTopology => true;
    private protected sealed override bool ContinuesOnError => true;

    private protected sealed override void Begin()
    {
        foreach (string path in BackupPath)
        {
            this.Attempt(path, () => _backupFolders.AddRange(FilePaths.Existing(this, path, literal: false)));
        }
    }

    /// <summary>Queries the status of the given clusters in parallel.</summary>
    /// <param name="report">Called with each cluster's status as soon as the query of that cluster has succeeded or failed.</param>
    private protected async Task QueryAsync(
        IReadOnlyList<MemberWork> clusters, Action<EtcdClusterStatus> report, IPipeline pipeline, CancellationToken cancellationToken)
    {
        List<EtcdBackup> backups = [];
        foreach (string folder in _backupFolders)
        {
            pipeline.Attempt(folder, () => backups.AddRange(BackupFiles.FindIn(folder)));
        }

        // Use a separate SSH connection pool that closes idle connections. The pool that a pipeline's cmdlets share keeps every connection
        // open until the pipeline ends. With many clusters, that could be thousands of open connections.
        using var connections = new SshConnectionPool(keepsIdle: false);
        ISshConnector ssh = connections.CreateConnector(hops => SshParameters.Connector(pipeline, hops));
        var reader = new ClusterStatusReader(ssh, Targets, new()
        {
            Limits = FactLimits.Within(Timeout),
            Route = ThroughSsh ? EtcdRoute.Ssh : EtcdRoute.Direct,
            Parts = SkipHostCheck ? FactParts.Status & ~FactParts.OverSsh : FactParts.Status,
            Backups = BackupPath.Length > 0 ? backups : null,
            BackupFolder = _backupFolders.Find(Directory.Exists),
            Snapshots =
                [.. backups.Where(b => b is { IsVerified: true, IsEncrypted: false }).Select(b => new SavedSnapshot(b.Snapshot, b))],
        }, TimeProvider.System);
        await HostFanOut.RunAsync(
            pipeline, "Querying clusters", clusters, cluster => cluster.Topology.ToString(), ThrottleLimit,
            async (cluster, _, token) => report(await reader.ReadAsync(cluster.Topology, cluster.StagingPath, token)),
            cancellationToken, unit: "clusters");
    }
}
