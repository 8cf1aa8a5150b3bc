using EtcdHa.Async;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Commands;

/// <summary>Keeps a health check of some members from looking like a check of the whole cluster.</summary>
internal static class HealthCoverage
{
    /// <summary>Adds a row for each member that has dropped out, and names the members that the operator has not selected.</summary>
    public static EtcdEndpointHealth[] Complete(EtcdEndpointHealth[] rows, IEnumerable<EtcdFailedMember> failedEarlier, IPipeline pipeline)
    {
        IEnumerable<EtcdEndpointHealth> droppedOut = failedEarlier.Select(failed => new EtcdEndpointHealth
        {
            Endpoint = failed.Member.ClientUrl(failed.Topology),
            Topology = failed.Topology,
            Member = failed.Member,
            StagingPath = failed.StagingPath,
            Healthy = false,
            Took = TimeSpan.Zero,
            Error = $"not checked, because {failed.Command} failed for this member",
        });
        EtcdEndpointHealth[] all = [.. rows, .. droppedOut];
        List<EtcdEndpointHealth> covered = [];
        foreach (IGrouping<(string?, string), EtcdEndpointHealth> cluster in all.GroupBy(row => (row.StagingPath, $"{row.Topology}")))
        {
            string[] selected = [.. cluster.Select(row => row.Member!.Name)];
            string covers = string.Join(", ", cluster.Intersect(rows).Select(row => row.Member));
            string[] others = [.. cluster.First().Topology!.Members.Select(member => member.Name).Except(selected)];
            if (others.Length > 0)
            {
                pipeline.WriteWarning($"The result covers only {covers}. Not selected: {string.Join(", ", others)}.");
            }

            covered.AddRange(cluster.Select(row => row with { UncheckedMembers = others }));
        }

        return [.. covered];
    }
}
