using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Members of the topology that have one leader. A cluster with several sides is split.</summary>
/// <param name="Rows">The members' health checks.</param>
/// <param name="List">The side's member list; null if it was not returned.</param>
internal sealed record ClusterSide(IReadOnlyList<EtcdEndpointHealth> Rows, IReadOnlyList<EtcdClusterMember>? List)
{
    public string? ClusterId => Rows[0].ClusterId;

    public IReadOnlyList<EtcdMember> Members => [.. Rows.Select(row => row.Member!)];

    /// <summary>
    /// Checks whether two groups with different leaders are one cluster, which was seen during an election. The cluster ID alone does not
    /// show that: a first node that starts again without data gets the same ID, and so does a member with --force-new-cluster.
    /// </summary>
    public bool IsOneWith(ClusterSide other) => ClusterId == other.ClusterId && Lists(other) && other.Lists(this)
        && !Rows.IntersectBy(other.Rows.Select(row => row.MemberId), row => row.MemberId).Any();

    private bool Lists(ClusterSide other)
        => List is null || other.Rows.All(row => row.MemberId is null || List.Any(entry => entry.Id == row.MemberId));
}
