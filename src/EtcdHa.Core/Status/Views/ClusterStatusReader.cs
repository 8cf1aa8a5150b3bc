using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Status.Views;

/// <summary>Queries the status of a cluster. A slow or failing cluster does not affect the queries of other clusters.</summary>
/// <param name="connector">Connects to hosts. The connections are closed when the query ends.</param>
internal sealed class ClusterStatusReader(ISshConnector connector, SshTargetResolver targets, StatusOptions options, TimeProvider clock)
{
    /// <inheritdoc cref="EtcdRoute.Silent"/>
    public SilentPorts? Silent { get; init; }

    /// <summary>If the query fails, the status has the state Unknown and gives the reason.</summary>
    public async Task<EtcdClusterStatus> ReadAsync(EtcdTopology topology, string stagingPath, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.Limits.Cluster);
        try
        {
            // WaitAsync enforces the timeout even if the query ignores its cancellation token.
            ClusterFacts facts = await ReadFactsAsync(topology, stagingPath, limit.Token).WaitAsync(limit.Token);
            ClusterRecorder.StageBreak(facts);
            return ClusterStatus.Of(facts);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            string reason = FactLimits.Describe(e, options.Limits.Cluster);
            ClusterFacts nothing = new(topology, new(stagingPath), [], clock.GetUtcNow())
            {
                Failure = reason,
                Backups = options.Backups,
                Timeout = options.Limits.Cluster,
                IsCutOff = e is OperationCanceledException,
            };
            return ClusterStatus.Of(nothing.With(ClusterView.NotQueried(topology, reason)));
        }
    }

    /// <summary>Collects the facts for the diagnosis. A member or host that does not answer is a fact, not an error.</summary>
    /// <exception cref="EtcdStagingException">The staging folder is unreadable or belongs to another cluster.</exception>
    public async Task<ClusterFacts> ReadFactsAsync(EtcdTopology topology, string stagingPath, CancellationToken cancellationToken)
    {
        EtcdStagingException? mismatch = null;
        try
        {
            topology = StagedTopology.WithPrintablePath(TopologyResolver.Resolve(topology, stagingPath), stagingPath);
        }
        catch (EtcdStagingException e) when (e.Id is EtcdError.StagingTokenMismatch or EtcdError.StagingClusterIdMismatch)
        {
            mismatch = e;
        }

        EtcdTopology resolved = TopologyResolver.ResolveLeniently(topology, stagingPath);
        using var connections = new SshConnectionPool();
        SshAccess ssh = new(connections.CreateConnector(_ => connector), targets);
        await using ClusterHosts hosts = new(ssh.Connector, member => targets.Resolve(member, topology));
        EtcdRoute route = ssh.Route with { Order = options.IsThroughSsh ? RouteOrder.SshOnly : null, Silent = Silent };
        bool mayReadKeys = options.Parts.HasFlag(FactParts.Hosts) || options.IsThroughSsh || topology.ThroughSsh;
        var probe = new HealthProbe(new EtcdHealthClient(), route);
        await using EtcdClusterClient etcd = new(probe, mayReadKeys ? hosts : null, stagingPath, options.Limits.Member)
        {
            LoginTimeout = options.Limits.Host - options.Limits.Member,
            RequestTimeout = options.Limits.Request,
        };
        ClusterContext context = new(topology, stagingPath, hosts, etcd) { Clock = clock, Ssh = ssh };
        await using ControlPlaneReader apiServers = new(context, options.Limits);
        DriftReader? drift = options.Parts.HasFlag(FactParts.Drift) ? new(context) : null;
        ClusterFactsReader reader = new(topology, stagingPath, hosts, etcd, clock)
        {
            Limits = options.Limits,
            ThrottleLimit = options.ThrottleLimit ?? topology.Members.Count,
            StatusClient = etcd,
            ExtraQuery = drift is null ? null : drift.QueryOf,
        };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.Limits.Cutoff);
        Task<ClusterFacts> checking = options.Parts.HasFlag(FactParts.ControlPlane)
            ? apiServers.ReadAsync(reader.Queried, limit.Token)
            : reader.Queried;
        ClusterFacts facts = await reader.ReadAsync(resolved, topology.Members, options.Parts, cancellationToken);
        ClusterFacts controlPlane = await checking;
        facts = facts with
        {
            Hosts = options.IgnoresLocks ? [.. facts.Hosts.Select(host => host with { LockHolder = null })] : facts.Hosts,
            Tunneled = [.. topology.Members.Where(member => route.Tunneled.ContainsKey(new Uri(member.ClientUrl(topology)).Authority))],
            Timeout = options.Limits.Cluster,
            StagingError = mismatch,
            ControlPlane = controlPlane.ControlPlane,
            Kubernetes = controlPlane.Kubernetes,
            KubernetesError = controlPlane.KubernetesError,
            Schedule = options.Parts.HasFlag(FactParts.BackupSchedule) ? BackupSchedule.Of(facts) : null,
            Backups = options.Backups,
            BackupFolder = options.BackupFolder,
            Snapshots = options.Snapshots,
        };
        if (RecentLogs.MembersToMeasure(facts) is [_, ..] slow)
        {
            var measuring = ClusterMeasurement.RunAsync(topology, slow, hosts, etcd, TimeSpan.Zero, (_, _) => { }, clock, limit.Token);
            facts = facts with { Measurements = await FactLimits.OrAsync(measuring, _ => []) };
        }

        if (drift is not null)
        {
            facts = await drift.CompleteAsync(facts, limit.Token);
        }

        if (options.Parts.HasFlag(FactParts.UidKeys))
        {
            facts = await WithCopiesAsync(facts, reader, hosts, limit.Token);
        }

        return facts with { IsCutOff = facts.IsCutOff || limit.IsCancellationRequested };
    }

    // Reading takes time. It is needed if the operator may have to choose, or if no backup of EtcdHa or UID key could show a loss.
    private async Task<ClusterFacts> WithCopiesAsync(
        ClusterFacts facts, ClusterFactsReader reader, ClusterHosts hosts, CancellationToken cancellationToken)
    {
        string[] files = [.. options.OtherFiles];
        bool isRequested = options.Parts.HasFlag(FactParts.Drift);
        bool readsAll = isRequested || facts.IsDataInQuestion;
        facts = CopyReader.Listing(facts, files);
        if (readsAll || facts.Data.IsUnmarked)
        {
            facts = await FactLimits.OrAsync(CopyReader.WithDatabasesAsync(facts, hosts, IsWanted, cancellationToken), _ => facts);
        }

        facts = await new DamageCheck(facts, hosts).RunAsync(options.Limits.SlowMember, cancellationToken);
        if (readsAll || facts.Data.IsUnmarked || options.Backups is [])
        {
            Task<ClusterFacts> reading = Task.Run(() => CopyReader.WithFiles(facts, files, readsAll, cancellationToken), cancellationToken);
            facts = await FactLimits.OrAsync(reading, _ => facts);
        }

        return isRequested || facts.IsDataInQuestion ? await reader.WithServedDataAsync(facts, cancellationToken) : facts;

        bool IsWanted(OtherDatabase database) => readsAll || !OtherDatabase.IsLeftOnPurpose(database.Path);
    }
}
