using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Finds the API servers that use a cluster now, whether the topology lists them or not.</summary>
internal static class LiveApiServers
{
    /// <summary>Returns the addresses in their leases; empty if there are none, or if the cluster does not answer.</summary>
    public static async Task<IReadOnlyList<string>> ReadAsync(ClusterContext context, ClusterView view, CancellationToken cancellationToken)
    {
        if (view is not { Quorum.HasQuorum: true, Endpoint: { } member })
        {
            return [];
        }

        try
        {
            KubernetesUse use = await context.Etcd.CallAsync(context.Topology, member, KubernetesUse.Read, cancellationToken);
            return use.AreLeasesRestored ? [] : use.Leases;
        }
        catch (EtcdHaException e)
        {
            context.Events.Verbose($"The API servers' leases were not read. {e.Message}");
            return [];
        }
    }
}
