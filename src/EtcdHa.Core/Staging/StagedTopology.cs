using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Reads and writes topology.yaml, the copy of the topology in the staging folder. The copy stores the generated initial-cluster-token.
/// Because the token is stored, a user's script can call New-EtcdTopology each time it runs, and still get the same token and the same
/// generated files.
/// </summary>
internal static class StagedTopology
{
    /// <summary>
    /// Completes a topology with the values that earlier commands saved in the staging folder, such as the initial-cluster-token and the
    /// cluster ID.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>StagingTokenMismatch</c>, <c>StagingClusterIdMismatch</c>: the topology and the staging
    /// folder have a different token or cluster ID, so one of them is outdated. <c>StagingFolderClusterMismatch</c>: the staging folder
    /// belongs to another cluster.</exception>
    public static EtcdTopology Resolve(EtcdTopology topology, string stagingPath)
    {
        if (FindOwn(topology, stagingPath) is not { } staged)
        {
            return topology;
        }

        topology = WithCaKeyHost(topology, staged);
        if (topology.ClusterUid is null && staged.ClusterUid is not null)
        {
            topology = topology with { ClusterUid = staged.ClusterUid };
        }

        string refresh = CommandText.Refresh(topology, stagingPath);
        if (IsTokenPending(staged) || (staged.InitialClusterToken == topology.InitialClusterToken && !IsTokenPending(topology)))
        {
            return topology.ClusterId is null ? staged.ClusterId is null ? topology : topology with { ClusterId = staged.ClusterId }
                : (staged.ClusterId ?? topology.ClusterId) == topology.ClusterId ? topology
                : throw new EtcdStagingException(
                    EtcdError.StagingClusterIdMismatch, stagingPath, staged.ClusterId, topology.ClusterId, refresh);
        }

        // If the initial-cluster-token is taken from the staging folder, take the cluster ID from the staging folder too. The two values
        // must match, because the cluster ID is computed from the token.
        string? clusterId = staged.ClusterId ?? (IsTokenPending(topology) ? topology.ClusterId : null);
        return topology.IsTokenGenerated && staged.InitialClusterToken is { } token
            ? topology with { InitialClusterToken = token, ClusterId = clusterId }
            : throw new EtcdStagingException(EtcdError.StagingTokenMismatch, stagingPath, NameOf(staged), NameOf(topology), refresh);
    }

    /// <summary>
    /// Fills in the topology's CaKeyHost (the member whose host has the CA key) from the staging folder's copy of the topology. A CaKeyHost
    /// that is already set is kept.
    /// </summary>
    public static EtcdTopology WithCaKeyHost(EtcdTopology topology, EtcdTopology? staged)
        => topology.CaKeyHost is null && staged is not null
            && (staged.CaKeyHost == EtcdTopology.NoCaKeyHost || topology.Members.Any(staged.HoldsCaKey))
                ? topology with { CaKeyHost = staged.CaKeyHost }
                : topology;

    /// <summary>Throws if the staging folder belongs to another cluster.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>.</exception>
    public static void RefuseForeign(EtcdTopology topology, string stagingPath) => FindOwn(topology, stagingPath);

    private static EtcdTopology? FindOwn(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? staged = Find(stagingPath);
        return staged is null || IsSameCluster(staged, topology)
            ? staged
            : throw new EtcdStagingException(EtcdError.StagingFolderClusterMismatch, stagingPath, staged, topology);
    }

    /// <summary>Reads the copy of the topology in the staging folder.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingTopologyMissing</c>: the staging folder has no topology.</exception>
    public static EtcdTopology Read(string stagingPath)
    {
        string path = new StagingFolder(stagingPath).TopologyPath;
        return Find(stagingPath) ?? throw new EtcdStagingException(EtcdError.StagingTopologyMissing, path);
    }

    /// <summary>Whether two topologies have the same content.</summary>
    public static bool AreEqual(EtcdTopology one, EtcdTopology other) => Text(one) == Text(other);

    /// <summary>
    /// Generates a random initial-cluster-token if the topology requests a generated token and has none yet. Returns the resulting
    /// topology.
    /// </summary>
    public static EtcdTopology WithToken(EtcdTopology topology, Func<int, byte[]> randomBytes)
        => IsTokenPending(topology) ? topology with { InitialClusterToken = InitialClusterToken.New(randomBytes) } : topology;

    /// <summary>
    /// Throws if the topology requests a generated initial-cluster-token and has none yet. This method does not generate the token itself,
    /// because the token would not be saved and would differ on every call.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>StagingTokenMissing</c>.</exception>
    public static void RequireToken(EtcdTopology topology)
    {
        if (IsTokenPending(topology))
        {
            throw new EtcdStagingException(EtcdError.StagingTokenMissing, topology);
        }
    }

    /// <summary>Writes the topology into the staging folder, unless the file already has the same content.</summary>
    public static void Write(EtcdTopology topology, string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        folder.WriteGenerated(folder.TopologyPath, Text(topology));
    }

    public static EtcdTopology? Find(string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        return folder.Files.ReadText(folder.TopologyPath) is { } text ? TopologyFile.Read(text, folder.TopologyPath) : null;
    }

    // Returns the topology as YAML, for saving in the staging folder. The YAML does not record whether an existing initial-cluster-token
    // was generated by EtcdHa or specified by the user.
    internal static string Text(EtcdTopology topology) => TopologyFile.Write(topology with { IsTokenGenerated = IsTokenPending(topology) });

    // Whether the topology's initial-cluster-token is still to be generated.
    internal static bool IsTokenPending(EtcdTopology topology) => topology is { InitialClusterToken: null, IsTokenGenerated: true };

    private static string NameOf(EtcdTopology topology)
        => topology.InitialClusterToken ?? (IsTokenPending(topology) ? "a new token" : TopologyFile.NoToken);

    /// <summary>
    /// Checks whether two files that the operator uses together describe the same cluster. Without a recorded identity, the operator's
    /// choice of the files stands, unless they share no member address.
    /// </summary>
    public static bool IsSameCluster(EtcdTopology copy, EtcdTopology topology)
    {
        // Accepting a data loss changes the UID and keeps the ID. One of the files may have missed that change.
        Ownership owner = ClusterIdentity.Of(topology).Owns(ClusterIdentity.Of(copy));
        return (copy.ClusterId is not null && copy.ClusterId == topology.ClusterId)
            || (owner == Ownership.Ours && copy.ClusterUid is not null && topology.ClusterUid is not null)
            || (owner != Ownership.Foreign && copy.Members.Any(m => topology.Members.Any(own => own.Address == m.Address)));
    }
}
