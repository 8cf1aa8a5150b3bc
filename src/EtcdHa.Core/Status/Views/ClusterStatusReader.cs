using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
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
            StatusFacts facts = await ReadFactsAsync(topology, stagingPath, limit.Token).WaitAsync(limit.Token);
            ClusterRecorder.StageBreak(facts);
            return ClusterStatus.Of(facts);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            string reason = FactLimits.Describe(e, options.Limits.Cluster);
            StatusFacts nothing = new(topology, new(stagingPath), [], clock.GetUtcNow())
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
    public async Task<StatusFacts> ReadFactsAsync(EtcdTopology topology, string stagingPath, CancellationToken cancellationToken)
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
        bool mayReadKeys = !options.SkipsHosts || options.IsThroughSsh || topology.ThroughSsh;
        var probe = new HealthProbe(new EtcdHealthClient(), route);
        await using EtcdClusterClient etcd = new(probe, mayReadKeys ? hosts : null, stagingPath, options.Limits.Member)
        {
            LoginTimeout = options.Limits.Host - options.Limits.Member,
            RequestTimeout = options.Limits.Request,
        };
        ClusterContext context = new(topology, stagingPath, hosts, etcd) { Clock = clock, Ssh = ssh };
        return await new StatusCollector(context, etcd, route, options).ReadAsync(resolved, mismatch, cancellationToken);
    }
}
