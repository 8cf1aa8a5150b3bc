using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Explains why members are unhealthy. Each explanation contains the error from the member's health check. If the member's host responds in
/// time, the explanation also contains messages from etcd's log, or the reason why etcd did not start.
/// </summary>
internal sealed class UnhealthyReasons(ClusterHosts hosts)
{
    private static readonly TimeSpan LogTime = TimeSpan.FromSeconds(10);

    /// <summary>Returns a single string that lists the unhealthy members, each with the reason why it is unhealthy.</summary>
    /// <param name="maxAge">The maximum age of the etcd log lines that the explanation quotes.</param>
    public async Task<string> OfAsync(
        EtcdTopology topology, IEnumerable<EtcdEndpointHealth> rows, CancellationToken cancellationToken, TimeSpan? maxAge = null)
        => string.Join("; ", await Task.WhenAll(rows.Where(r => !r.Healthy).Select(async row =>
        {
            string cause = row.Member is null ? "" : await CauseAsync(topology, row.Member, maxAge, cancellationToken);
            return $"{row.Member?.Name ?? row.Endpoint}: {row.Error}{(cause.Length > 0 ? $" ({cause})" : "")}";
        })));

    private async Task<string> CauseAsync(EtcdTopology topology, EtcdMember member, TimeSpan? maxAge, CancellationToken cancellationToken)
        => await LogAsync(topology, member, cancellationToken, maxAge) is { Length: > 0 } log ? $"etcd's log: {log}"
            : await hosts.TryQueryAsync(member, HostEtcd.Query(topology, member), LogTime, cancellationToken) is not { } host ? ""
            : host is { IsKubeletRunning: false, Own.Count: 0 } ? "the kubelet is not running; run journalctl -u kubelet on the host"
            : await LacksImageAsync(topology, member, cancellationToken)
                ? $"image {EtcdImage.For(topology)} is not on the host; run Install-EtcdImage to pull it or to see why the pull fails"
            : "";

    private async Task<bool> LacksImageAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
        => await hosts.TryQueryAsync(member, KubeletFacts.Query, LogTime, cancellationToken) is { } facts
            && ImagePuller.ToolOf(facts) is { } tool
            && await hosts.TryQueryAsync(member, tool.Query(EtcdImage.For(topology)), LogTime, cancellationToken) is "";

    /// <summary>Returns the last message of etcd's log on a member's host; empty if the host does not respond in time.</summary>
    public async Task<string> LogAsync(
        EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken, TimeSpan? maxAge = null)
        => await hosts.TryQueryAsync(member, EtcdLog.Query(topology, member, maxAge), LogTime, cancellationToken) ?? "";
}
