using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>
/// The staged copy of the topology, <c>&lt;staging&gt;/topology.yaml</c>. The copy preserves a generated initial-cluster-token, so a
/// PowerShell script that re-creates its topology each time still writes identical files.
/// </summary>
internal static class StagedTopology
{
    /// <summary>Returns the given topology, updated with the fields that commands have recorded in the staging folder.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingTokenMismatch</c>, <c>StagingClusterIdMismatch</c>: the topology or the folder is
    /// stale; <c>StagingFolderClusterMismatch</c>: the folder belongs to a cluster with no address in common.</exception>
    public static EtcdTopology Resolve(EtcdTopology topology, string stagingPath)
    {
        if (FindOwn(topology, stagingPath) is not { } staged)
        {
            return topology;
        }

        topology = WithCaKeyHost(topology, staged);
        string refresh = CommandText.Refresh(topology, stagingPath);
        if (IsTokenPending(staged) || (staged.InitialClusterToken == topology.InitialClusterToken && !IsTokenPending(topology)))
        {
            return topology.ClusterId is null ? staged.ClusterId is null ? topology : topology with { ClusterId = staged.ClusterId }
                : (staged.ClusterId ?? topology.ClusterId) == topology.ClusterId ? topology
                : throw new EtcdStagingException(
                    EtcdError.StagingClusterIdMismatch, stagingPath, staged.ClusterId, topology.ClusterId, refresh);
        }

        // The cluster ID depends on the initial-cluster-token, so take both values from the same topology.
        string? clusterId = staged.ClusterId ?? (IsTokenPending(topology) ? topology.ClusterId : null);
        return topology.IsTokenGenerated && staged.InitialClusterToken is { } token
            ? topology with { InitialClusterToken = token, ClusterId = clusterId }
            : throw new EtcdStagingException(EtcdError.StagingTokenMismatch, stagingPath, NameOf(staged), NameOf(topology), refresh);
    }

    /// <summary>Returns the topology with the CA key host from the staged copy, unless the topology names a CA key host itself.</summary>
    public static EtcdTopology WithCaKeyHost(EtcdTopology topology, EtcdTopology? staged)
        => topology.CaKeyHost is null && staged is not null
            && (staged.CaKeyHost == EtcdTopology.NoCaKeyHost || topology.Members.Any(staged.HoldsCaKey))
                ? topology with { CaKeyHost = staged.CaKeyHost }
                : topology;

    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>: see <see cref="Resolve"/>.</exception>
    public static void RefuseForeign(EtcdTopology topology, string stagingPath) => FindOwn(topology, stagingPath);

    private static EtcdTopology? FindOwn(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? staged = Find(stagingPath);
        return staged is null || IsSameCluster(staged, topology)
            ? staged
            : throw new EtcdStagingException(EtcdError.StagingFolderClusterMismatch, stagingPath, staged, topology);
    }

    /// <exception cref="EtcdStagingException"><c>StagingTopologyMissing</c>: the folder has no topology.</exception>
    public static EtcdTopology Read(string stagingPath)
    {
        string path = new StagingFolder(stagingPath).TopologyPath;
        return Find(stagingPath) ?? throw new EtcdStagingException(EtcdError.StagingTopologyMissing, path);
    }

    /// <summary>Whether two topologies have the same content.</summary>
    public static bool AreEqual(EtcdTopology one, EtcdTopology other) => Text(one) == Text(other);

    /// <summary>Returns the topology with a new initial-cluster-token, if its token is still to be generated.</summary>
    public static EtcdTopology WithToken(EtcdTopology topology, Func<int, byte[]> randomBytes)
        => IsTokenPending(topology) ? topology with { InitialClusterToken = InitialClusterToken.New(randomBytes) } : topology;

    /// <summary>
    /// Throws if the topology's initial-cluster-token has not been generated yet. Generating a token here would give a different token on
    /// every call.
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
        folder.Files.WriteText(folder.TopologyPath, Text(topology));
    }

    public static EtcdTopology? Find(string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        return folder.Files.ReadText(folder.TopologyPath) is { } text ? TopologyFile.Read(text, folder.TopologyPath) : null;
    }

    // Returns the topology as YAML. The flag IsTokenGenerated is written only while the initial-cluster-token is still to be generated. A
    // generated token and a user-specified token therefore produce the same text.
    internal static string Text(EtcdTopology topology) => TopologyFile.Write(topology with { IsTokenGenerated = IsTokenPending(topology) });

    // Whether the topology's initial-cluster-token is still to be generated.
    internal static bool IsTokenPending(EtcdTopology topology) => topology is { InitialClusterToken: null, IsTokenGenerated: true };

    private static string NameOf(EtcdTopology topology)
        => topology.InitialClusterToken ?? (IsTokenPending(topology) ? "a new token" : TopologyFile.NoToken);

    /// <summary>
    /// Returns whether two topologies describe the same cluster, which means that they share at least one member address.
    /// </summary>
    public static bool IsSameCluster(EtcdTopology copy, EtcdTopology topology)
        => copy.Members.Any(m => topology.Members.Any(own => own.Address == m.Address));
}
