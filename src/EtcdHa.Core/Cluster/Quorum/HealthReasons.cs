using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Says why members are not healthy: what their endpoints said, and etcd's log or why it never started, where that can be
/// told soon.</summary>
internal sealed class HealthReasons(ClusterHosts hosts)
{
    private static readonly TimeSpan LogTime = TimeSpan.FromSeconds(10);

    /// <param name="maxAge">Older lines of etcd's log are not quoted.</param>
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
            : host is { IsKubeletRunning: false, Own.Count: 0 } ? "the kubelet does not run; journalctl -u kubelet on the host tells why"
            : await LacksImageAsync(topology, member, cancellationToken)
                ? $"{EtcdImage.For(topology)} is not on the host; Install-EtcdImage pulls it, or tells why it cannot"
            : "";

    private async Task<bool> LacksImageAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
        => await hosts.TryQueryAsync(member, KubeletFacts.Query, LogTime, cancellationToken) is { } facts
            && ImagePuller.ToolOf(facts) is { } tool
            && await hosts.TryQueryAsync(member, tool.Query(EtcdImage.For(topology)), LogTime, cancellationToken) is "";

    /// <summary>What etcd said last on a member's host; empty when the host does not answer, or not in time.</summary>
    public async Task<string> LogAsync(
        EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken, TimeSpan? maxAge = null)
        => await hosts.TryQueryAsync(member, EtcdLog.Query(topology, member, maxAge), LogTime, cancellationToken) ?? "";
}
