using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>An address at which the cluster has had a member, and that a restore leaves alone.</summary>
/// <param name="Address">What messages and <c>-LostMember</c> call the peer: its host, or its listed URL if that is not valid.</param>
/// <param name="Url">Null if the peer has no valid URL. It cannot be asked then, so it counts as silent.</param>
/// <param name="Source">What names the peer, such as "the snapshot".</param>
internal sealed record OldPeer(string Address, MemberUrl? Url, string Source)
{
    public OldPeer(MemberUrl url, string source)
        : this(url.Host, url, source)
    {
    }

    /// <summary>The peer's entry in an earlier topology, with its SSH settings; null if only etcd's data or flags name it.</summary>
    public EtcdMember? Member { get; init; }

    /// <summary>The member IDs that the peer has had.</summary>
    public IReadOnlyList<string> Ids { get; init; } = [];

    /// <summary>Whether the history shows that the peer has left the cluster, or only a hint names it. It then need not answer.</summary>
    public bool MayBeSilent { get; init; }

    /// <summary>Whether the peer is a member of the topology that the operator has declared lost.</summary>
    public bool IsLost { get; init; }

    /// <summary>Whether etcd's data names the peer as a former member.</summary>
    public bool HasLeft => MayBeSilent && Ids.Count > 0;
}

/// <summary>Finds the peers that could go on serving the old data beside a restored cluster.</summary>
internal static class OldPeers
{
    /// <summary>Returns each address once. Loopback URLs, and the members of another cluster's snapshot, are left out.</summary>
    /// <param name="staged">The topology in the staging folder; null unless it is of this cluster.</param>
    public static IReadOnlyList<OldPeer> Of(ClusterFacts facts, RestoreRequest request, EtcdTopology? staged)
    {
        if (request.IsCopy)
        {
            return [];
        }

        // The members that -SingleMember drops are in the topology, so the restore has its own checks for them.
        IEnumerable<OldPeer> named = [.. InTopologies(facts, request, staged), .. InSnapshot(facts, request), .. OnHosts(facts)];
        return
        [
            .. from peer in named
               where !MemberUrl.IsLocalHost(peer.Address) && !facts.Topology.HasMemberAt(peer.Address)
               group peer by peer.Member?.Address ?? AddressOf(peer.Address) into same
               select same.OrderBy(peer => (peer.Member is null, peer.MayBeSilent)).First() with
               {
                   Ids = [.. same.SelectMany(peer => peer.Ids)],
                   MayBeSilent = same.All(peer => peer.MayBeSilent),
               },
        ];

        string AddressOf(string host) => request.Original?.Members.FirstOrDefault(m => m.DnsName == host)?.Address ?? host;
    }

    /// <summary>Returns the peers in the hosts' flags and kubeadm configurations, including the topology's own members.</summary>
    public static IEnumerable<OldPeer> InConfigurations(ClusterFacts facts)
    {
        // These files may still name a member that was replaced. Only a member list from etcd's data can show that.
        bool hasList = facts.Membership.Current is not null || facts.Members.Any(host => host.StoredMembers?.Current.Count > 1);
        return from host in facts.OwnHosts
               from known in host.KnownMembers
               from peer in Locate(facts.Topology, known, $"the configuration of {host.Member}")
               let isOutdated = hasList || host.StoredMembers?.Current.Count > 0 || facts.Roles.Of(host) == HostRole.Leftover
               select peer with { MayBeSilent = isOutdated };
    }

    // If the operator has edited the addresses in the topology file, only the staging folder still lists the old hosts.
    private static IEnumerable<OldPeer> InTopologies(ClusterFacts facts, RestoreRequest request, EtcdTopology? staged)
    {
        EtcdTopology original = request.Original ?? facts.Topology;

        // Without the keys, the member list may be that of data which has gone back in time.
        bool isListCurrent = facts is { HasQuorum: true, Membership.Current.Count: > 1, Data.Break: null, UidKeys: not Failed };
        return from topology in new[] { original, staged }.OfType<EtcdTopology>()
               from member in topology.Members
               select new OldPeer(MemberUrl.Parse(member.PeerUrl(topology))! with { Host = member.Address }, "the earlier topology")
               {
                   Member = member,
                   MayBeSilent = topology != original && isListCurrent,
               };
    }

    private static IEnumerable<OldPeer> InSnapshot(ClusterFacts facts, RestoreRequest request)
    {
        if (facts.Snapshots.FirstOrDefault(saved => saved.Content.Path == request.SnapshotPath) is not { } snapshot)
        {
            return [];
        }

        // -SourceCluster does not show that the snapshot is of another cluster: a damaged node may have lost its identity.
        Ownership owner = facts.Roles.OwnerOf(snapshot);
        EtcdTopology original = request.Original ?? facts.Topology;
        bool sharesHost = snapshot.Content.Members.SelectMany(m => m.PeerUrls).Select(MemberUrl.Parse)
            .Any(url => url is not null && original.HasMemberAt(url.Host));
        if (owner == Ownership.Foreign && !sharesHost)
        {
            return [];
        }

        bool isOfThisCluster = owner == Ownership.Ours || sharesHost;
        bool isOutdated = facts.Data.IsRestoredSince(snapshot.Identity.ClusterIds[0])
            || facts.History.RelationOf(facts.Data.RevisionOf(snapshot)) == Relation.Elsewhere;
        IEnumerable<EtcdClusterMember> members = snapshot.Content.Members.Select(EtcdClusterMember.Of);
        return Of(facts, members, "the snapshot", mayBeSilent: !isOfThisCluster || isOutdated);
    }

    private static IEnumerable<OldPeer> OnHosts(ClusterFacts facts) =>
    [
        .. facts.OwnHosts.SelectMany(host => Of(
            facts, MemberListOf(facts, host), $"the data of {host.Member}", mayBeSilent: facts.Roles.Of(host) != HostRole.Member)),
        .. InConfigurations(facts),
    ];

    // A restore reads every database. The status reads only those of unhealthy members, and gets the list of the others from etcd.
    private static IEnumerable<EtcdClusterMember> MemberListOf(ClusterFacts facts, HostFacts host)
    {
        if (host.StoredMembers is { } stored)
        {
            return stored.Current.Select(EtcdClusterMember.Of);
        }

        ClusterSide? side = facts.View.Sides.FirstOrDefault(one => one.Members.Contains(host.Member));
        return side?.List ?? [];
    }

    private static IEnumerable<OldPeer> Of(ClusterFacts facts, IEnumerable<EtcdClusterMember> members, string source, bool mayBeSilent) =>
        from member in members
        from peer in Locate(facts.Topology, member, source)
        select peer with { Ids = [member.Id], MayBeSilent = mayBeSilent || HasLeft(facts, member.Id) };

    // A member with an invalid peer URL can be healthy, and on any host. It is looked for at its client URL, but that does not settle the
    // invalid one: a copied manifest has the name and the client URL of another member.
    private static IEnumerable<OldPeer> Locate(EtcdTopology topology, EtcdClusterMember member, string source)
    {
        if (member.PeerUrlFor(topology) is { } peerUrl)
        {
            yield return new(peerUrl, source);
        }

        if (member.PeerUrls.FirstOrDefault(text => MemberUrl.Parse(text) is null) is not { } invalid)
        {
            yield break;
        }

        if (member.UrlAtClientHost is { } guess)
        {
            yield return new(guess, source);
        }

        string name = member.Name.Length > 0 ? member.Name : member.Id;
        yield return new(AsOneWord(invalid), Url: null, $"{source} (an invalid URL of the member {AsOneWord(name)})");
    }

    // A hostile member can list any text, and the advice repeats it.
    private static string AsOneWord(string text)
        => string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) || ".:/@_-[]".Contains(c, StringComparison.Ordinal) ? c : '?'));

    // A member keeps its ID when it gets a new address. A member list without it shows nothing, because the cluster may have started
    // again without data.
    private static bool HasLeft(ClusterFacts facts, string memberId)
        => facts.Members.Any(host => host.MemberId == memberId || host.StoredMembers?.Removed.Contains(memberId) == true);
}
