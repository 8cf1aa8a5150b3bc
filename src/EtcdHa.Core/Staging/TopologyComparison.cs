using EtcdHa.Core.Cluster.History;

namespace EtcdHa.Core.Staging;

/// <summary>Compares two copies of a topology.</summary>
internal static class TopologyComparison
{
    public static bool AreEqual(EtcdTopology one, EtcdTopology other) => StagedTopology.Text(one) == StagedTopology.Text(other);

    /// <summary>
    /// Checks whether two files that the operator uses together describe the same cluster. Without a recorded identity, the operator's
    /// choice of the files stands, unless they share no member address.
    /// </summary>
    public static bool IsSameCluster(EtcdTopology copy, EtcdTopology topology)
    {
        // A refresh with -SourceCluster changes the UID and keeps the ID. One of the files may have missed that change.
        if (copy.ClusterId is not null && copy.ClusterId == topology.ClusterId)
        {
            return true;
        }

        Ownership owner = ClusterIdentity.Of(topology).Owns(ClusterIdentity.Of(copy));
        if (owner == Ownership.Foreign)
        {
            return false;
        }

        bool hasSameUid = owner == Ownership.Ours && copy.ClusterUid is not null && topology.ClusterUid is not null;
        return hasSameUid || SharesAddress(copy, topology);
    }

    public static bool SharesAddress(EtcdTopology one, EtcdTopology other)
        => one.Members.IntersectBy(other.Members.Select(m => m.Address), m => m.Address).Any();

    public static bool HasSameAddresses(EtcdTopology one, EtcdTopology other)
        => one.Members.Select(m => m.Address).ToHashSet().SetEquals(other.Members.Select(m => m.Address));
}
