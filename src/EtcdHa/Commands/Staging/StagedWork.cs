using System.Security.Cryptography;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Initializes the staging folder for a cmdlet that may be the first to use it.</summary>
internal static class StagedWork
{
    /// <summary>
    /// Enumerates the members cluster by cluster. Before it returns a cluster's members, it gives the topology an initial-cluster-token and
    /// saves the topology in the staging folder.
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
