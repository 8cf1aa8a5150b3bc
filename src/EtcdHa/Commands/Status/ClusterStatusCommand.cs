using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Status;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that asks clusters how they are, many at the same time.</summary>
public abstract class ClusterStatusCommand : SshCommand
{
    private readonly List<string> _backupFolders = [];

    /// <inheritdoc/>
    /// <remarks>Not a parameter here: a cluster is asked whole.</remarks>
    public sealed override string[]? Member { get; set; }

    /// <summary>Folders in which each cluster's newest verified backup is looked for; wildcards are allowed. One that cannot be read is an
    /// error, and the clusters are asked all the same. Default: none.</summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "none")]
    public string[] BackupPath { get; set; } = [];

    /// <summary>Reaches the members' ports through each host's SSH connection. Without it no host is logged in to. Where the staging
    /// folder has no client certificate, that of a member's host is used. Give the passphrase of an encrypted key by -KeyPassphrase: typing
    /// it takes the first clusters' time.</summary>
    [Parameter]
    public SwitchParameter ThroughSsh { get; set; }

    /// <summary>Seconds a cluster has to answer. A member has two fifths of it.</summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>How many clusters are asked at the same time.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = 32;

    private protected sealed override string? Effect => null;
    private protected sealed override StagingUse Staging => StagingUse.None;
    private protected sealed override bool IsPerTopology => true;
    private protected sealed override bool GoesOnWithOthers => true;

    private protected sealed override void Begin()
    {
        foreach (string path in BackupPath)
        {
            this.Attempt(path, () => _backupFolders.AddRange(FilePaths.Existing(this, path, literal: false)));
        }
    }

    /// <summary>Asks all clusters.</summary>
    /// <param name="tell">Told of each as soon as it answered, or did not.</param>
    private protected async Task QueryAsync(
        IReadOnlyList<MemberWork> clusters, Action<EtcdClusterStatus> tell, IPipeline pipeline, CancellationToken cancellationToken)
    {
        List<EtcdBackup> backups = [];
        foreach (string folder in _backupFolders)
        {
            pipeline.Attempt(folder, () => backups.AddRange(BackupFiles.FindIn(folder)));
        }

        // Not the pipeline's connections, which stay open until it ends: there may be thousands.
        using var connections = new SshConnectionPool(keepsIdle: false);
        ISshConnector ssh = connections.Through(hops => SshParameters.Connector(pipeline, hops));
        ClusterStatusReader ReaderOf(EtcdTopology topology) => new(
            ssh, ThroughSsh || topology.ThroughSsh, Targets, backups, Timeout, TimeProvider.System);
        await HostFanOut.RunAsync(
            pipeline, "Asking clusters", clusters, cluster => cluster.Topology.ToString(), ThrottleLimit,
            async (cluster, _, token) => tell(await ReaderOf(cluster.Topology).ReadAsync(cluster.Topology, cluster.StagingPath, token)),
            cancellationToken, unit: "clusters");
    }
}
