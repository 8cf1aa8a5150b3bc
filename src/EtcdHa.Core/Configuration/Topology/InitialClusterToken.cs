namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Generates a unique initial-cluster-token. etcd derives the member IDs from the token, and the cluster ID from the member IDs. With the
/// default token <c>etcd-cluster</c>, a cluster that is rebuilt on the same addresses gets the same IDs as before. A member with a leftover
/// data directory can then join the new cluster.
/// </summary>
/// <remarks>
/// In an experiment, a three-member cluster was rebuilt repeatedly while one host kept its old data. With the default token, 6 of 12
/// attempts failed to form a cluster, and at least 3 attempts produced a cluster that served the old data. With a unique token, the new
/// cluster rejected the member with the old data in all 8 attempts.
/// </remarks>
internal static class InitialClusterToken
{
    private const int RandomBytes = 16;

    /// <summary>Returns <c>etcd-cluster-</c> followed by 128 random bits in hex.</summary>
    public static string New(Func<int, byte[]> randomBytes)
        => "etcd-cluster-" + Convert.ToHexStringLower(randomBytes(RandomBytes));

    /// <summary>Checks whether a token has the form of a generated one. An operator's own token may be used for a rebuild again.</summary>
    public static bool IsRandom(string? token) => token?.Split('-') is ["etcd", "cluster", { Length: 2 * RandomBytes }];
}
