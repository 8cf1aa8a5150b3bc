using System.Security.Cryptography;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>
/// Creates the staging folder and saves the topology in it. Used by cmdlets that can run before the staging folder exists.
/// </summary>
internal static class StagedWork
{
    /// <summary>
    /// Groups the given members by cluster, and saves each cluster's topology in that cluster's staging folder. If a topology has no
    /// initial-cluster-token, a token is added before the topology is saved.
    /// </summary>
    /// <returns>The given members, ordered by cluster. Each member refers to its saved topology, including the token.</returns>
    public static IEnumerable<MemberWork> Begin(IReadOnlyList<MemberWork> members, CancellationToken cancellationToken)
    {
        foreach (IGrouping<string, MemberWork> cluster in members.GroupBy(w => w.StagingPath))
        {
            cancellationToken.ThrowIfCancellationRequested();
            EtcdTopology topology = TopologyStore.WithToken(cluster.First().Topology, RandomNumberGenerator.GetBytes);
            TopologyStore.WriteStaged(topology, cluster.Key);
            foreach (MemberWork work in cluster)
            {
                yield return work with { Topology = topology };
            }
        }
    }
}
