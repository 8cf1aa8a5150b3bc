using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Engine;

/// <summary>The part of <see cref="ClusterFactsReader"/> that tests the network from the members' own hosts.</summary>
/// <param name="timeout">The time for one connection.</param>
internal sealed class PeerChecks(ClusterFacts facts, EtcdClusterClient etcd, TimeSpan timeout)
{
    // A healthy follower is connected to the leader, but may be cut off from the other followers. etcd's metric etcd_network_active_peers
    // is not used, because etcd 3.5 keeps reporting a peer as active if the packets are dropped.
    public async Task<PeerLink[]> LinksAsync(CancellationToken cancellationToken)
    {
        if (facts.Quorum.Members.FirstOrDefault(m => m.IsLeader)?.Member is not { } leader)
        {
            return [];
        }

        EtcdMember[] followers = [.. facts.OwnHosts.Select(host => host.Member).Where(m => m != leader && facts.IsHealthy(m))];
        return await Task.WhenAll(followers.SelectMany((one, i) => followers.Skip(i + 1).Select(
            async other => new PeerLink(one, other, await ReachesAsync(one, other) == true ? true : await RecheckAsync(one, other)))));

        // If a follower cannot reach the leader either, the test is at fault: the host may forbid SSH tunnels.
        async Task<bool?> RecheckAsync(EtcdMember one, EtcdMember other)
            => await Task.WhenAll(ReachesAsync(other, one), ReachesAsync(one, leader), ReachesAsync(other, leader)) switch
            {
                [true, ..] => true,
                [false, true, true] => false,
                _ => null,
            };

        Task<bool?> ReachesAsync(EtcdMember from, EtcdMember to) => CanReachAsync(facts.Topology, from, to, cancellationToken);
    }

    /// <inheritdoc cref="ClusterFacts.ListeningUnlisted"/>
    public async Task<string[]> ListeningUnlistedAsync(CancellationToken cancellationToken)
    {
        if (facts.OwnHosts.FirstOrDefault(host => facts.IsHealthy(host.Member))?.Member is not { } from)
        {
            return [];
        }

        IEnumerable<EtcdQuorumMember> joining = facts.Quorum.Members.Where(entry => entry is { Member: null, HasStarted: false });
        string?[] ids = await Task.WhenAll(joining.Take(MostHosts.MaxAddresses).Select(IdIfListeningAsync));
        return [.. ids.OfType<string>()];

        async Task<string?> IdIfListeningAsync(EtcdQuorumMember entry)
        {
            if (entry.PeerUrls.Select(MemberUrl.Parse).FirstOrDefault() is not { IsLocal: false } url)
            {
                return null;
            }

            EtcdMember peer = new(url.Host, url.Host) { PeerPort = url.Port };
            return await CanReachAsync(facts.Topology with { ExtraArgs = [] }, from, peer, cancellationToken) == true ? entry.Id : null;
        }
    }

    private async Task<bool?> CanReachAsync(EtcdTopology topology, EtcdMember from, EtcdMember to, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        return await FactLimits.OrAsync(etcd.CanReachPeerAsync(topology, from, to, limit.Token), _ => null);
    }
}
