using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Benchmarks;

/// <summary>Topologies for the benchmarks.</summary>
internal static class Clusters
{
    /// <summary>Up to 250 different clusters of three members.</summary>
    public static EtcdTopology[] OfThree(int count, EtcdKeyAlgorithm algorithm = EtcdKeyAlgorithm.Rsa2048) =>
    [
        .. Enumerable.Range(0, count).Select(cluster => TopologyRules.Validate(new EtcdTopology
        {
            Members = [.. Enumerable.Range(0, 3).Select(member => new EtcdMember($"infra{member}", $"10.0.{cluster}.{member + 6}"))],
            KubernetesVersion = KubernetesReleases.NewestVersion,
            KeyAlgorithm = algorithm,
            InitialClusterToken = $"cluster-{cluster}",
        }).Topology),
    ];
}
