using EtcdHa.Core.Cluster.History;

namespace EtcdHa.Core.Status.Facts;

/// <summary>Recognizes a cluster on the topology's hosts that may be this one under another identity.</summary>
internal static class OtherCluster
{
    /// <summary>Returns the other cluster on the hosts if it may be this one: it has no UID, or has had the same ID and CA.</summary>
    public static ClusterIdentity? Unconfirmed(StatusFacts facts)
    {
        if (!facts.Topology.Members.All(member => RunsOtherClusterUnderOwnName(facts, member)))
        {
            return null;
        }

        return facts.Hosts
            .Where(host => host.ClusterId is not null)
            .FirstOrDefault(host => facts.Roles.OwnerOf(host) == Ownership.Unknown || facts.Identity.HasSameIdAndCa(host.Identity))
            ?.Identity;
    }

    private static bool RunsOtherClusterUnderOwnName(StatusFacts facts, EtcdMember member)
        => facts.IsForeign(member) && facts.HostOf(member)?.Etcd.Settings?["name"] == member.Name;
}
