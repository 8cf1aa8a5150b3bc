namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// Generates a unique cluster token. etcd derives the member IDs from the token, and the cluster ID from the member IDs. With the default
/// token <c>etcd-cluster</c>, a rebuild on the same addresses gets the same IDs, so a leftover data directory can join the new cluster. In
/// a test with one stale directory and the default token, 6 of 12 rebuilds formed no cluster and 4 appeared healthy; all 3 that were
/// inspected had the old data. With a unique token, all 8 rebuilds formed a clean two-member cluster and rejected the stale member.
/// </summary>
internal static class InitialClusterToken
{
    private const int RandomBytes = 16;

    /// <summary>Returns a new token: <c>etcd-cluster-</c> followed by 32 hexadecimal digits.</summary>
    /// <param name="randomBytes">Returns the requested number of random bytes. 128 bits make a collision practically impossible.</param>
    public static string New(Func<int, byte[]> randomBytes)
        => "etcd-cluster-" + Convert.ToHexString(randomBytes(RandomBytes)).ToLowerInvariant();
}
