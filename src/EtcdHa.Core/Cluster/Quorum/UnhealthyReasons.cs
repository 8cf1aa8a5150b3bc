using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Explains why members are unhealthy: the error of the health check and, if the host responds in time, etcd's log or the reason why etcd
/// did not start.
/// </summary>
internal sealed class UnhealthyReasons(ClusterHosts hosts)
{
    private static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(10);

    /// <param name="maxAge">The maximum age of the etcd log lines that the explanation quotes.</param>
    public async Task<string> OfAsync(
        EtcdTopology topology, IEnumerable<EtcdEndpointHealth> rows, CancellationToken cancellationToken, TimeSpan? maxAge = null)
    {
        string[] reasons = await Task.WhenAll(rows.Where(r => !r.Healthy).Select(async row =>
        {
            string cause = row.Member is null ? "" : await CauseAsync(topology, row.Member, maxAge, cancellationToken);
            string reason = $"{row.Member?.Name ?? row.Endpoint}: {row.Error}";
            return cause.Length > 0 ? $"{reason} ({cause})" : reason;
        }));
        return string.Join("; ", reasons);
    }

    /// <summary>Finds out what etcd and the kubelet are doing on a member's host; null if the host does not respond in time.</summary>
    public async Task<EtcdStart?> StartAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
    {
        EtcdStart? start = await hosts.TryQueryAsync(member, EtcdStart.Query(topology, member), LogTimeout, cancellationToken);
        return start is { AwaitsContainer: true } && await LacksImageAsync(topology, member, cancellationToken)
            ? start.WithoutImage(topology, member)
            : start;
    }

    private async Task<string> CauseAsync(EtcdTopology topology, EtcdMember member, TimeSpan? maxAge, CancellationToken cancellationToken)
    {
        if (await LogAsync(topology, member, cancellationToken, maxAge) is { Length: > 0 } log)
        {
            return $"etcd's log: {log}";
        }

        EtcdHostException? cause = (await StartAsync(topology, member, cancellationToken))?.Cause;
        return cause is null ? "" : $"{cause.Message.TrimEnd('.')}. {cause.Advice.WithoutCommands}".TrimEnd();
    }

    private async Task<bool> LacksImageAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
        => await hosts.TryQueryAsync(member, KubeletFacts.Query, LogTimeout, cancellationToken) is { } facts
            && ImagePuller.ToolOf(facts) is { } tool
            && await hosts.TryQueryAsync(member, tool.Query(EtcdImage.For(topology)), LogTimeout, cancellationToken) is "";

    /// <summary>Returns the last message of etcd's log on a member's host; empty if the host does not respond in time.</summary>
    public async Task<string> LogAsync(
        EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken, TimeSpan? maxAge = null)
        => await hosts.TryQueryAsync(member, EtcdLog.Query(topology, member, maxAge), LogTimeout, cancellationToken) ?? "";
}
