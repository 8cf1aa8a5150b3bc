using EtcdHa.Core.Topology;

namespace EtcdHa.Core.StaticPods;

/// <summary>The flags that etcd reads in a member's first start only: who its peers were then (etcd:
/// server/etcdserver, bootstrapWithWAL).</summary>
internal static class FoundingFlags
{
    private const string Flags = "    - --initial-cluster";

    /// <summary>The manifest for a member that is there: where no more than these flags differ, its own, as restarting it for them would
    /// change nothing. Clusters whose members changed have such.</summary>
    /// <param name="found">The manifest on its host; null: none.</param>
    public static string Keep(EtcdTopology topology, string wanted, string? found)
        => found is not null
            && (topology.ClusterId is null ? InitialClusterState.AreEquivalent(wanted, found) : DifferAtMost(found, wanted))
            ? found
            : wanted;

    /// <summary>True if two manifests differ in these flags only, or not at all.</summary>
    public static bool DifferAtMost(string one, string other) => Rest(one).SequenceEqual(Rest(other));

    private static IEnumerable<string> Rest(string manifest)
        => manifest.Split('\n').Where(line => !line.StartsWith(Flags, StringComparison.Ordinal));
}
