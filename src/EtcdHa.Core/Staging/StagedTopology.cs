using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>The topology a staging folder belongs to, <c>&lt;staging&gt;/topology.yaml</c>. It keeps a generated initial-cluster-token, so
/// that a script that makes its topology anew each time still writes the same bytes.</summary>
internal static class StagedTopology
{
    /// <summary>The topology to work with: as given, but with what commands have recorded in the folder since.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingTokenDiffers</c>, <c>StagingClusterIdDiffers</c>: the topology or the folder is
    /// stale; <c>StagingFolderForeign</c>: the folder belongs to a cluster with no address in common.</exception>
    public static EtcdTopology Resolve(EtcdTopology topology, string stagingPath)
    {
        if (FindOwn(topology, stagingPath) is not { } staged)
        {
            return topology;
        }

        topology = WithCaKeyHost(topology, staged);
        string refresh = RefreshCommand.For(topology, stagingPath);
        if (IsUndecided(staged) || (staged.InitialClusterToken == topology.InitialClusterToken && !IsUndecided(topology)))
        {
            return topology.ClusterId is null ? staged.ClusterId is null ? topology : topology with { ClusterId = staged.ClusterId }
                : (staged.ClusterId ?? topology.ClusterId) == topology.ClusterId ? topology
                : throw new EtcdStagingException(
                    EtcdError.StagingClusterIdDiffers, stagingPath, staged.ClusterId, topology.ClusterId, refresh);
        }

        // The cluster ID goes with the token.
        string? clusterId = staged.ClusterId ?? (IsUndecided(topology) ? topology.ClusterId : null);
        return topology.IsTokenGenerated && staged.InitialClusterToken is { } token
            ? topology with { InitialClusterToken = token, ClusterId = clusterId }
            : throw new EtcdStagingException(EtcdError.StagingTokenDiffers, stagingPath, NameOf(staged), NameOf(topology), refresh);
    }

    /// <summary>The topology with the CA key host that its staged copy records, if it names none itself.</summary>
    public static EtcdTopology WithCaKeyHost(EtcdTopology topology, EtcdTopology? staged)
        => topology.CaKeyHost is null && staged is not null
            && (staged.CaKeyHost == EtcdTopology.NoCaKeyHost || topology.Members.Any(staged.HoldsCaKey))
                ? topology with { CaKeyHost = staged.CaKeyHost }
                : topology;

    /// <exception cref="EtcdStagingException"><c>StagingFolderForeign</c>: as with <see cref="Resolve"/>.</exception>
    public static void RefuseForeign(EtcdTopology topology, string stagingPath) => FindOwn(topology, stagingPath);

    private static EtcdTopology? FindOwn(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? staged = Find(stagingPath);
        return staged is null || IsSameCluster(staged, topology)
            ? staged
            : throw new EtcdStagingException(EtcdError.StagingFolderForeign, stagingPath, staged, topology);
    }

    /// <exception cref="EtcdStagingException"><c>StagingTopologyMissing</c>: there is none.</exception>
    public static EtcdTopology Read(string stagingPath)
    {
        string path = new StagingFolder(stagingPath).TopologyPath;
        return Find(stagingPath) ?? throw new EtcdStagingException(EtcdError.StagingTopologyMissing, path);
    }

    /// <summary>Tells whether two topologies say the same, whether or not they are one object.</summary>
    public static bool AreEqual(EtcdTopology one, EtcdTopology other) => Text(one) == Text(other);

    /// <summary>The topology with a token, when it is to have one.</summary>
    public static EtcdTopology WithToken(EtcdTopology topology, Func<int, byte[]> randomBytes)
        => IsUndecided(topology) ? topology with { InitialClusterToken = InitialClusterToken.New(randomBytes) } : topology;

    /// <summary>Refuses a topology whose token is still to be made: made up here, it would be another one in the next run.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingTokenMissing</c>.</exception>
    public static void RequireToken(EtcdTopology topology)
    {
        if (IsUndecided(topology))
        {
            throw new EtcdStagingException(EtcdError.StagingTokenMissing, topology);
        }
    }

    /// <summary>Writes the topology into the staging folder; the same bytes stay untouched.</summary>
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

    // Who made the token up does not matter once it is there; one still to be made is not the same as none.
    internal static string Text(EtcdTopology topology) => TopologyFile.Write(topology with { IsTokenGenerated = IsUndecided(topology) });

    // A token is wanted and not made yet.
    internal static bool IsUndecided(EtcdTopology topology) => topology is { InitialClusterToken: null, IsTokenGenerated: true };

    private static string NameOf(EtcdTopology topology)
        => topology.InitialClusterToken ?? (IsUndecided(topology) ? "a new one" : TopologyFile.NoToken);

    /// <summary>True if a saved copy describes the topology's cluster: at least one member address is in both.</summary>
    public static bool IsSameCluster(EtcdTopology copy, EtcdTopology topology)
        => copy.Members.Any(m => topology.Members.Any(own => own.Address == m.Address));
}
