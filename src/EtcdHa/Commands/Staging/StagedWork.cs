using System.Security.Cryptography;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Creates the staging folder, for cmdlets that can run before it exists.</summary>
internal static class StagedWork
{
    /// <summary>Saves each cluster's topology in its staging folder, with a new initial-cluster-token if it has none.</summary>
    /// <returns>The members, ordered by cluster, with the saved topology.</returns>
    public static IEnumerable<MemberWork> Begin(IReadOnlyList<MemberWork> members, CancellationToken cancellationToken)
    {
        foreach (IGrouping<string, MemberWork> cluster in members.GroupBy(w => w.StagingPath))
        {
            cancellationToken.ThrowIfCancellationRequested();
            // The folder could no longer be used for an existing cluster if it had a new token.
            if (PendingToken.IsIn(cluster.First().Topology))
            {
                new StagingFolder(cluster.First().StagingPath).Ca.RequireCaOfExistingCluster(cluster.First().Topology);
            }

            EtcdTopology topology = PendingToken.Generate(cluster.First().Topology, RandomNumberGenerator.GetBytes);
            TopologyRecorder.WriteStaged(topology, cluster.Key);
            foreach (MemberWork work in cluster)
            {
                yield return work with { Topology = topology };
            }
        }
    }
}
