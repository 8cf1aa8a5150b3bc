using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>An initial-cluster-token that is still to be generated. The first command that can save the token generates it.</summary>
internal static class PendingToken
{
    public static bool IsIn(EtcdTopology topology)
        => topology is { InitialClusterToken: null, InitialClusterTokenGenerated: true };

    /// <summary>Generates the initial-cluster-token if it is still pending.</summary>
    public static EtcdTopology Generate(EtcdTopology topology, Func<int, byte[]> randomBytes)
        => IsIn(topology) ? topology with { InitialClusterToken = InitialClusterToken.New(randomBytes) } : topology;

    /// <summary>Throws if the token is still pending. A token generated here would not be saved, and would differ on every call.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingTokenMissing</c>.</exception>
    public static void Refuse(EtcdTopology topology)
    {
        if (IsIn(topology))
        {
            throw new EtcdStagingException(EtcdError.StagingTokenMissing, topology);
        }
    }
}
