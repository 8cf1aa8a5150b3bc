using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>The precondition of a membership change: except for the changed member, etcd's member list must match the topology.</summary>
internal static class MemberListRule
{
    /// <summary>Finds a member's entry by its peer URL, because a different member may have taken over its name.</summary>
    public static EtcdQuorumMember? Find(EtcdQuorum cluster, EtcdMember member)
        => cluster.Members.FirstOrDefault(m => m.PeerUrls.Contains(member.PeerUrl(cluster.Topology)));

    /// <summary>Returns an error if no member returned the member list; otherwise null.</summary>
    public static EtcdClusterException? Unavailable(EtcdQuorum cluster) => cluster.IsMemberListKnown ? null
        : new(EtcdError.MemberListUnavailable, cluster.Topology, string.Join("; ", cluster.Problems)) { Subject = cluster };

    /// <summary>Describes each other member that is a learner, or that does not have the address that the topology specifies.</summary>
    /// <param name="before">The changed member's definition before the change.</param>
    /// <param name="after">Its definition after the change. After an interruption, the member list may already match this one.</param>
    public static IEnumerable<string> Differences(EtcdQuorum cluster, EtcdMember before, EtcdMember after)
    {
        EtcdMember[] expected = [.. cluster.Topology.Members.Where(m => m.Name != before.Name)];
        EtcdQuorumMember? old = Find(cluster, before);
        EtcdQuorumMember? changed = Find(cluster, after);
        return
        [
            .. cluster.Members.Where(m => m != old && m != changed).Where(m => m.IsLearner || !expected.Any(e => Find(cluster, e) == m))
                .Select(m => $"{m.Name} ({string.Join(", ", m.PeerUrls)}) is {(m.IsLearner ? "a learner" : "not in the topology")}"),
            .. expected.Where(m => Find(cluster, m) is null).Select(m => $"{m} is not a member at {m.PeerUrl(cluster.Topology)}"),

            // A joining member must repeat every URL of the others, and only a valid one may go into its manifest.
            .. from other in cluster.Members
               where other != old && other != changed && other.PeerUrls.Count > 1
               from url in other.PeerUrls
               where MemberUrl.Parse(url) is null
               select $"{other.Name} also has the invalid peer URL {url}, which 'etcdctl member update' must remove",
        ];
    }
}
