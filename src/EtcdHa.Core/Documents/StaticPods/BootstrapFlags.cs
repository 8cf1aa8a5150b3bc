using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>The flags that etcd reads in a member's first start only: who its peers were then (etcd:
/// server/etcdserver, bootstrapWithWAL).</summary>
internal static class BootstrapFlags
{
    private const string Flags = "    - --initial-cluster";

    /// <summary>The manifest that a host should have. The host keeps its own if only these flags or the order of flags differ, because a
    /// restart would change nothing. These flags differ in clusters whose members have changed.</summary>
    /// <param name="found">The manifest on the host; null if there is none.</param>
    public static string Keep(EtcdTopology topology, string desired, string? found)
    {
        if (found is null)
        {
            return desired;
        }

        // If only a comment or the formatting differs, the file is rewritten in its own flag order, and the pod keeps running.
        string ordered = FlagOrder.Like(desired, found);
        return (topology.ClusterId is null ? InitialClusterState.AreEquivalent(ordered, found) : DifferAtMost(desired, found)) ? found
            : ManifestDifference.IsSamePod(ordered, found) ? ordered
            : desired;
    }

    /// <summary>True if two manifests differ at most in these flags and in the order of flags.</summary>
    public static bool DifferAtMost(string desired, string found) => Rest(FlagOrder.Like(desired, found)).SequenceEqual(Rest(found));

    private static IEnumerable<string> Rest(string manifest)
        => manifest.Split('\n').Where(line => !line.StartsWith(Flags, StringComparison.Ordinal));
}
