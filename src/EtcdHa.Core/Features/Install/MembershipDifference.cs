using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.Install;

/// <summary>A difference between the members of a running cluster and the members of a topology.</summary>
internal sealed record MembershipDifference(EtcdMember Member, string Target, string Expected, string Actual)
{
    /// <param name="anyone">Any member of the topology. It stands in for a cluster member that the topology lacks.</param>
    /// <param name="members">The cluster's member list; null if it could not be read.</param>
    public static IEnumerable<MembershipDifference> Find(
        EtcdTopology topology, EtcdMember anyone, IReadOnlyList<EtcdEndpointHealth> health, IReadOnlyList<EtcdClusterMember>? members)
    {
        IEnumerable<EtcdClusterMember> foreign = (members ?? []).Where(found => !topology.Members.Any(m => Matches(topology, m, found)));
        return
        [
            .. health.Where(r => !r.Healthy).Select(r => new MembershipDifference(r.Member!, r.Endpoint, "healthy", r.Error)),
            .. health.Where(r => r.Warning.Length > 0)
                .Select(r => new MembershipDifference(r.Member!, "cluster ID", "the topology's cluster", r.Warning)),
            .. members is null ? [] : topology.Members.SelectMany(member => CompareMember(topology, member, members)),
            .. foreign.Select(f => new MembershipDifference(
                anyone, f.Name.Length == 0 ? f.Id : f.Name, "not a member", $"member {f.Id} at {string.Join(',', f.PeerUrls)}")),
        ];
    }

    // A newly added member has no name until it starts, so match it by its peer URL.
    private static bool Matches(EtcdTopology topology, EtcdMember member, EtcdClusterMember found)
        => found.Name == member.Name || (found.Name.Length == 0 && found.PeerUrls.Contains(member.PeerUrl(topology)));

    private static IEnumerable<MembershipDifference> CompareMember(
        EtcdTopology topology, EtcdMember member, IReadOnlyList<EtcdClusterMember> members)
    {
        string url = member.PeerUrl(topology);
        if (members.FirstOrDefault(m => Matches(topology, member, m)) is not { } found)
        {
            yield return new(member, member.Name, $"a member at {url}", "not a member");
        }
        else if (found.Name.Length == 0)
        {
            yield return new(member, member.Name, "started", $"member {found.Id} was added to the cluster but has not started");
        }
        else
        {
            if (!found.PeerUrls.Contains(url))
            {
                yield return new(member, member.Name, url, string.Join(',', found.PeerUrls));
            }

            if (found.IsLearner)
            {
                yield return new(member, member.Name, "a voting member", $"member {found.Id} is a learner");
            }
        }
    }
}
