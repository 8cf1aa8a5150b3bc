using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// The <c>--initial-cluster*</c> flags, which etcd reads only on a member's first start (etcd: server/etcdserver, bootstrapWithWAL).
/// </summary>
internal static class BootstrapFlags
{
    public static IReadOnlyList<string> Names { get; } = ["initial-cluster", InitialClusterState.Flag, MemberArguments.InitialClusterToken];

    public static bool Includes(string flag) => Names.Contains(flag);

    /// <summary>
    /// Returns the host's manifest if it is equivalent to the desired one (see <see cref="EtcdPod"/>), which avoids a restart. Once the
    /// cluster exists, the <c>--initial-cluster*</c> flags are ignored, because a membership change makes them outdated.
    /// </summary>
    /// <param name="found">The manifest on the host; null if there is none.</param>
    public static string Keep(EtcdTopology topology, string desired, string? found)
    {
        desired = SecretVariables.KeepFrom(desired, found);
        if (found is null)
        {
            return desired;
        }

        // Before the bootstrap, the topology's URLs decide the members' IDs.
        string complete = topology.ClusterId is null ? desired : FurtherPeerUrls.KeepFrom(desired, found);
        return AreEquivalent(complete, found, flag => IsIgnored(topology, flag)) ? found : complete;
    }

    /// <summary>Checks whether a flag may differ from the topology.</summary>
    public static bool IsIgnored(EtcdTopology topology, string flag)
        => topology.ClusterId is null ? flag == InitialClusterState.Flag : Includes(flag);

    /// <summary>Checks whether two manifests are equivalent apart from <c>--initial-cluster*</c> flags and further peer URLs.</summary>
    public static bool AreEquivalent(string desired, string found)
        => AreEquivalent(FurtherPeerUrls.KeepFrom(SecretVariables.KeepFrom(desired, found), found), found, Includes);

    private static bool AreEquivalent(string desired, string found, Func<string, bool> isIgnored)
    {
        if (InitialClusterState.AreEquivalent(desired, found))
        {
            return true;
        }

        return EtcdPod.Parse(desired) is { } one && EtcdPod.Parse(found) is { } other && one.IsEquivalentTo(other, isIgnored);
    }
}
