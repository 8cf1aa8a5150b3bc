using System.Net.Sockets;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Finds the lost hosts that serve their old cluster again. It logs in to none of them, and does not wait for a dead one.
/// </summary>
internal sealed class LostHostProbe(EtcdTopology topology, IEtcdClusterClient etcd)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(2);

    // The member list needs neither a quorum nor a role.
    private static readonly EtcdCall<string> ReadClusterId = new(
        EtcdError.EtcdMemberListFailed, "member list", AnswerTime,
        async (connection, limit)
            => EtcdIds.Hex((await connection.Cluster.MemberListAsync(new(), cancellationToken: limit)).Header.ClusterId));

    /// <param name="inspecting">The hosts, which have the records.</param>
    /// <param name="reading">The rest of the facts. It takes several round trips, and a live host accepts a connection in one.</param>
    public async Task<LostHost[]> ReturnedAsync(
        Task<ClusterFacts> inspecting, Task<ClusterFacts> reading, CancellationToken cancellationToken)
    {
        ClusterFacts facts = await inspecting;
        LostHost?[] returned = await Task.WhenAll(
            from host in facts.Members
            from lost in host.LostHosts
            where !topology.HasMemberAt(lost.Address) && facts.IsRestoredSince(lost.ClusterId)
            group host.Member by lost into witnesses
            select FactLimits.OrAsync(ProbeAsync(witnesses.Key, witnesses.First(), reading, cancellationToken), _ => null));
        return [.. returned.OfType<LostHost>()];
    }

    private async Task<LostHost?> ProbeAsync(LostHost lost, EtcdMember via, Task<ClusterFacts> reading, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<bool> connecting = topology.ThroughSsh ? Task.FromResult(false) : AcceptsAsync(lost, limit.Token);
        bool needsTunnel = (await reading).Health.Any(row => row is { Healthy: true, From: not null });
        if (!needsTunnel && !(connecting.IsCompleted && await connecting))
        {
            await limit.CancelAsync();
            return null;
        }

        limit.CancelAfter(AnswerTime);
        EtcdMember peer = new(lost.Address, lost.Address) { SshTarget = via.SshTargetOrDefault(), ClientPort = lost.ClientPort };
        return await etcd.CallAsync(topology, peer, ReadClusterId, limit.Token) == lost.ClusterId ? lost : null;
    }

    private static async Task<bool> AcceptsAsync(LostHost lost, CancellationToken cancellationToken)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(lost.Address, lost.ClientPort, cancellationToken);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
