using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// The <c>--initial-cluster*</c> flags, which etcd reads only on a member's first start (etcd: server/etcdserver, bootstrapWithWAL).
/// </summary>
internal static class BootstrapFlags
{
    private const string Flags = "    - --initial-cluster";

    /// <summary>
    /// Chooses between a host's existing etcd manifest and the desired manifest. Returns the existing manifest if the two differ only in
    /// the flag order or in the <c>--initial-cluster*</c> flags. For any other difference, returns the desired manifest. Keeping the
    /// existing manifest avoids a needless restart after a membership change: etcd ignores the <c>--initial-cluster*</c> flags after its
    /// first start.
    /// </summary>
    /// <param name="found">The manifest on the host; null if there is none.</param>
    public static string Keep(EtcdTopology topology, string desired, string? found)
    {
        if (found is null)
        {
            return desired;
        }

        // Sort etcd's flags in the new manifest into the same order as in the host's current manifest. If the two manifests differ only in
        // comments or formatting, a different flag order would restart the pod needlessly.
        string ordered = FlagOrder.Like(desired, found);
        return (topology.ClusterId is null ? InitialClusterState.AreEquivalent(ordered, found) : AreEquivalent(desired, found)) ? found
            : ManifestDifference.IsSamePod(ordered, found) ? ordered
            : desired;
    }

    /// <summary>
    /// Checks whether two etcd manifests are equal. The comparison ignores the order of etcd's flags and all <c>--initial-cluster*</c>
    /// flags.
    /// </summary>
    public static bool AreEquivalent(string desired, string found) => Rest(FlagOrder.Like(desired, found)).SequenceEqual(Rest(found));

    private static IEnumerable<string> Rest(string manifest)
        => manifest.Split('\n').Where(line => !line.StartsWith(Flags, StringComparison.Ordinal));
}
