using EtcdHa.Core.Cluster.Diagnosis;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.Status;

/// <summary>Queries the status of a cluster. A slow or failing cluster does not affect the queries of other clusters.</summary>
/// <param name="connector">Connects to hosts. The connections are closed when the query ends.</param>
internal sealed class ClusterStatusReader(ISshConnector connector, SshTargetResolver targets, StatusOptions options, TimeProvider clock)
{
    /// <summary>Queries the status of one cluster. If the query fails, the status has the state Unknown and gives the reason.</summary>
    public async Task<EtcdClusterStatus> ReadAsync(EtcdTopology topology, string stagingPath, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.Timeout);
        try
        {
            // Use WaitAsync, so that the timeout applies even if the status query ignores its cancellation token.
            return ClusterStatus.Of(await ReadFactsAsync(topology, stagingPath, limit.Token).WaitAsync(limit.Token));
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            string reason = StatusQuery.Describe(e, options.Timeout);
            ClusterFacts nothing = new(topology, new(stagingPath), [], clock.GetUtcNow());
            return ClusterStatus.Of(new(StatusQuery.NotQueried(topology, reason), nothing) { Failure = reason, Backups = options.Backups });
        }
    }

    /// <summary>Collects the facts for the diagnosis. A member or host that does not answer is a fact, not an error.</summary>
    /// <exception cref="EtcdStagingException">The staging folder is unreadable or belongs to another cluster.</exception>
    public async Task<StatusFacts> ReadFactsAsync(EtcdTopology topology, string stagingPath, CancellationToken cancellationToken)
    {
        EtcdStagingException? mismatch = null;
        try
        {
            topology = RecordedFields.Resolve(topology, stagingPath);
        }
        catch (EtcdStagingException e) when (e.Id is EtcdError.StagingTokenMismatch or EtcdError.StagingClusterIdMismatch)
        {
            mismatch = e;
        }

        using var connections = new SshConnectionPool();
        ISshConnector pooled = connections.CreateConnector(_ => connector);
        await using var query = new StatusQuery(topology, stagingPath, new(pooled, targets), options, clock);
        return await query.RunAsync(cancellationToken) with { StagingError = mismatch };
    }
}
