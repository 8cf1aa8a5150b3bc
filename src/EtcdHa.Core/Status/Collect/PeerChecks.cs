using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Collect;

/// <summary>The part of <see cref="StatusCollector"/> that tests the network from the members' own hosts.</summary>
/// <param name="timeout">The time for one connection.</param>
internal sealed class PeerChecks(StatusFacts facts, EtcdClusterClient etcd, TimeSpan timeout)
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

        Task<bool?> ReachesAsync(EtcdMember from, EtcdMember to)
            => CanReachAsync(from, to.PeerUrl(facts.Topology), null, cancellationToken);
    }

    /// <inheritdoc cref="StatusFacts.ListeningUnlisted"/>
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

            return await CanReachAsync(from, $"{url}", null, cancellationToken) == true ? entry.Id : null;
        }
    }

    /// <inheritdoc cref="StatusFacts.PeerUrls"/>
    public Task<PeerUrlCheck[]> PeerUrlsAsync(CancellationToken cancellationToken) => Task.WhenAll(
        from host in facts.OwnHosts
        let entry = facts.Membership.EntryAt(host.Member)
        where entry is not null && !entry.PeerUrls.Contains(host.Member.PeerUrl(facts.Topology))
        select CheckUrlsAsync(host, entry, cancellationToken));

    private async Task<PeerUrlCheck> CheckUrlsAsync(ExaminedHost host, EtcdClusterMember entry, CancellationToken cancellationToken)
    {
        EtcdMember member = host.Member;
        if (host.Certificates.GetValueOrDefault(KubeadmCertificates.PeerName) is not { Document: not null } own)
        {
            return new(member, ListedLeads: null, OwnLeads: null);
        }

        // The member may present the same certificate on its client port.
        int clientPort = member.EffectiveClientPort(facts.Topology);
        IEnumerable<MemberUrl> urls = entry.ParsedPeerUrls.Where(url => url.IsRoutable && url.Port != clientPort);
        EtcdMember from = facts.OwnHosts.Select(other => other.Member).Where(facts.IsHealthy).FirstOrDefault(m => m != member) ?? member;
        bool? ownLeads = await CanReachAsync(from, member.PeerUrl(facts.Topology), own, cancellationToken);
        bool?[] listed =
            await Task.WhenAll(urls.Take(MostHosts.MaxAddresses).Select(url => CanReachAsync(from, $"{url}", own, cancellationToken)));
        if (listed.Contains(true))
        {
            return new(member, ListedLeads: true, ownLeads);
        }

        // If the member's own URL fails too, etcd may be down, or the host may forbid SSH tunnels.
        return new(member, ownLeads == true && !listed.Contains(null) ? false : null, ownLeads);
    }

    private async Task<bool?> CanReachAsync(EtcdMember from, string url, PlacedCertificate? expected, CancellationToken cancellationToken)
    {
        if (!url.StartsWith("https:", StringComparison.Ordinal))
        {
            return false;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        return await FactLimits.OrAsync(etcd.CanReachPeerAsync(facts.Topology, from, url, expected, limit.Token), _ => null);
    }
}
