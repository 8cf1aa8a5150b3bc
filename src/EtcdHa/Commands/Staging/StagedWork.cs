using System.Security.Cryptography;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Initializes the staging folder, for cmdlets that can run before the folder exists.</summary>
internal static class StagedWork
{
    /// <summary>
    /// Saves each cluster's topology in its staging folder, and returns the members cluster by cluster. Before a topology is saved, this
    /// method makes sure that the topology has an initial-cluster-token.
    /// </summary>
    /// <returns>The members. Each refers to the saved topology, which includes the token.</returns>
    public static IEnumerable<MemberWork> Begin(IReadOnlyList<MemberWork> members, CancellationToken cancellationToken)
    {
        foreach (IGrouping<string, MemberWork> cluster in members.GroupBy(w => w.StagingPath))
        {
            cancellationToken.ThrowIfCancellationRequested();
            EtcdTopology topology = StagedTopology.WithToken(cluster.First().Topology, RandomNumberGenerator.GetBytes);
            StagedTopology.Write(topology, cluster.Key);
            foreach (MemberWork work in cluster)
            {
                yield return work with { Topology = topology };
            }
        }
    }
}
