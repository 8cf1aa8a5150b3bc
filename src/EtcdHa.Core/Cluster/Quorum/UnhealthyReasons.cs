using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Explains why members are unhealthy: the error of the health check and, if the host responds in time, etcd's log or the reason why etcd
/// did not start.
/// </summary>
internal sealed class UnhealthyReasons(ClusterHosts hosts)
{
    private static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(10);

    /// <param name="maxAge">The maximum age of the etcd log lines that the explanation quotes.</param>
    public async Task<string> ExplainAsync(
        EtcdTopology topology, IEnumerable<EtcdEndpointHealth> rows, CancellationToken cancellationToken, TimeSpan? maxAge = null)
    {
        EtcdEndpointHealth[] unhealthy = [.. rows.Where(row => !row.Healthy)];
        FoundCauses found = await SearchAsync(topology, [.. unhealthy.Select(row => row.Member).OfType<EtcdMember>()], cancellationToken);
        string[] reasons = await Task.WhenAll(unhealthy.Select(async row =>
        {
            string? cause = row.Member is null ? null : await DescribeAsync(topology, row.Member, found, maxAge, cancellationToken);
            string reason = $"{row.Member?.Name ?? row.Endpoint}: {row.Error}";
            return cause is null ? reason : $"{reason} ({cause})";
        }));
        return string.Join("; ", reasons);
    }

    /// <summary>Returns why one member is down; null if neither its host nor its log shows that.</summary>
    public async Task<string?> ExplainAsync(EtcdTopology topology, EtcdMember member, TimeSpan maxAge, CancellationToken cancellationToken)
        => await DescribeAsync(topology, member, await SearchAsync(topology, [member], cancellationToken), maxAge, cancellationToken);

    /// <summary>Returns the last errors in etcd's log; empty if there are none, and null if the host does not answer.</summary>
    public async Task<string?> LogAsync(
        EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken, TimeSpan? maxAge = null)
        => await hosts.TryQueryAsync(member, EtcdLog.Query(topology, member, maxAge), LogTimeout, cancellationToken);

    // A failed wait must not be followed by a wait for a dead host.
    private async Task<FoundCauses> SearchAsync(EtcdTopology topology, EtcdMember[] suspects, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(2 * LogTimeout);
        try
        {
            return await new CauseSearch(topology, hosts, TimeProvider.System)
                .RunAsync(suspects, [.. topology.Members.Except(suspects).Where(hosts.IsConnected)], limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return FoundCauses.None;
        }
    }

    private async Task<string?> DescribeAsync(
        EtcdTopology topology, EtcdMember member, FoundCauses found, TimeSpan? maxAge, CancellationToken cancellationToken)
    {
        HostCause[] causes = [.. found.Causes.Where(c => c.Stops.Contains(member.Name))];
        List<string> sentences = [.. causes.Select(c => $"{c.Id} on {c.Member}: {c.Evidence}")];

        // The evidence for an invalid manifest already has the line that matters.
        bool isQuoted = causes.Any(cause => cause.Id == EtcdFindingId.ManifestInvalid);
        string? log = isQuoted ? null : await LogAsync(topology, member, cancellationToken, maxAge);
        if (log?.Length > 0)
        {
            sentences.Add($"etcd's log: {log}");
        }

        if (causes.Length > 0)
        {
            sentences.Add("Get-EtcdCluster shows the remedy");
        }

        return sentences.Count > 0 ? string.Join(". ", sentences) : null;
    }
}
