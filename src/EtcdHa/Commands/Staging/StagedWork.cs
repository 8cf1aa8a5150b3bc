using System.Security.Cryptography;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Initializes the staging folder, for cmdlets that can run before the folder exists.</summary>
internal static class StagedWork
{
    /// <summary>
    /// Enumerates the members, grouped by cluster. For each cluster, this method first makes sure that the topology has an
    /// initial-cluster-token, and saves the topology in the staging folder.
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
