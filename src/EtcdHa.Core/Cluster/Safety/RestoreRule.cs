using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>The preconditions of a restore.</summary>
internal static class RestoreRule
{
    /// <summary>
    /// Checks whether a snapshot was taken from the topology's cluster. Returns null if it was, and an explanation if it comes from another
    /// cluster. The check compares the members' peer URLs rather than their IDs, because each restore gives the members new IDs.
    /// </summary>
    public static string? WhyForeign(EtcdSnapshot snapshot, EtcdTopology topology)
    {
        string[] peers = [.. snapshot.Members.SelectMany(m => m.PeerUrls)];
        return topology.Members.Any(m => peers.Contains(m.PeerUrl(topology)))
            ? null : "the snapshot comes from another cluster, whose members have the peer URLs " + string.Join(", ", peers);
    }
}
