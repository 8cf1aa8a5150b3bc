using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// The <c>--initial-cluster*</c> flags, which etcd reads only on a member's first start (etcd: server/etcdserver, bootstrapWithWAL).
/// </summary>
internal static class BootstrapFlags
{
    private const string Flags = "    - --initial-cluster";

    /// <summary>
    /// Returns the manifest that a host should have. The host keeps its existing manifest if only the flag order or the
    /// <c>--initial-cluster*</c> flags differ. Those flags differ after a membership change, but etcd ignores them after its first start,
    /// so a restart would be pointless.
    /// </summary>
    /// <param name="found">The manifest on the host; null if there is none.</param>
    public static string Keep(EtcdTopology topology, string desired, string? found)
    {
        if (found is null)
        {
            return desired;
        }

        // Keep the flags in the same order as in the host's current manifest. Otherwise, a change to only a comment or the formatting would
        // also reorder the flags and restart the pod.
        string ordered = FlagOrder.Like(desired, found);
        return (topology.ClusterId is null ? InitialClusterState.AreEquivalent(ordered, found) : AreEquivalent(desired, found)) ? found
            : ManifestDifference.IsSamePod(ordered, found) ? ordered
            : desired;
    }

    /// <summary>Checks whether two manifests are equal apart from the bootstrap flags and the flag order.</summary>
    public static bool AreEquivalent(string desired, string found) => Rest(FlagOrder.Like(desired, found)).SequenceEqual(Rest(found));

    private static IEnumerable<string> Rest(string manifest)
        => manifest.Split('\n').Where(line => !line.StartsWith(Flags, StringComparison.Ordinal));
}
