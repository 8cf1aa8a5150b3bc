using System.Security.Cryptography;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Initializes the staging folder for a step that can be the first to use it.</summary>
internal static class StagedWork
{
    /// <summary>
    /// Assigns a token to each cluster's topology and saves the topology in its staging folder, just before it returns that cluster's
    /// members.
    /// </summary>
    /// <returns>The members, cluster by cluster, with the topology that has the token.</returns>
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
