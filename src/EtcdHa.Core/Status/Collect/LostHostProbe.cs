using System.Net.Sockets;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Collect;

/// <summary>
/// Finds the lost hosts that serve their old cluster again. It logs in to none of them, and does not wait for a dead one.
/// </summary>
internal sealed class LostHostProbe(EtcdTopology topology, IEtcdClusterClient etcd)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(2);

    /// <param name="facts">The hosts and the staging folder, which have the records.</param>
    /// <param name="reading">The rest of the facts. It takes several round trips, and a live host accepts a connection in one.</param>
    public async Task<LostHost[]> ReturnedAsync(StatusFacts facts, Task<StatusFacts> reading, CancellationToken cancellationToken)
    {
        IEnumerable<LostHost> onHosts =
            facts.Members.SelectMany(host => host.LostHosts).Where(lost => facts.Data.IsRestoredSince(lost.ClusterId));
        EtcdMember via = facts.Members.FirstOrDefault()?.Member ?? topology.Members[0];
        LostHost?[] returned = await Task.WhenAll(
            from lost in onHosts.Union(facts.Staged.LostHosts)
            where !topology.HasMemberAt(lost.Address)
            select FactLimits.OrAsync(ProbeAsync(lost, via, reading, cancellationToken), _ => null));
        return [.. returned.OfType<LostHost>()];
    }

    private async Task<LostHost?> ProbeAsync(LostHost lost, EtcdMember via, Task<StatusFacts> reading, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<bool> connecting = topology.ThroughSsh ? Task.FromResult(false) : AcceptsAsync(lost, limit.Token);
        StatusFacts facts = await reading;
        bool needsTunnel = facts.Health.Any(row => row is { Healthy: true, From: not null });

        // Another workstation may have added the host again.
        bool isMember = facts.MemberList?.Any(entry => entry.Host == lost.Address) == true;
        if (isMember || (!needsTunnel && !(connecting.IsCompleted && await connecting)))
        {
            await limit.CancelAsync();
            return null;
        }

        limit.CancelAfter(AnswerTime);
        EtcdMember peer = new(lost.Address, lost.Address) { Ssh = via.SshTargetOrDefault(), ClientPort = lost.ClientPort };
        if (await etcd.CallAsync(topology, peer, UnreachableProbe.ReadClusterId(AnswerTime), limit.Token) != lost.ClusterId)
        {
            return null;
        }

        return await FactLimits.OrAsync(WithDataAsync(), _ => lost);

        async Task<LostHost> WithDataAsync()
            => lost with { Data = await etcd.CallAsync(topology, peer, ServedData.Read, cancellationToken) };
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
