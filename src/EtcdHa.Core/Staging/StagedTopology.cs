using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>Reads topology.yaml in a staging folder as it is. <see cref="TopologyResolver"/> merges it with the other copies.</summary>
internal static class StagedTopology
{
    public static EtcdTopology? Find(string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        return folder.Files.ReadEditable(folder.TopologyPath) is { } text ? TopologyFile.Read(text, folder.TopologyPath) : null;
    }

    /// <exception cref="EtcdStagingException"><c>StagingTopologyMissing</c>: the staging folder has no topology.</exception>
    public static EtcdTopology Read(string stagingPath)
    {
        string path = new StagingFolder(stagingPath).TopologyPath;
        return Find(stagingPath) ?? throw new EtcdStagingException(EtcdError.StagingTopologyMissing, path);
    }

    /// <summary>Throws if the staging folder belongs to another cluster.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>.</exception>
    public static void RefuseForeign(EtcdTopology topology, string stagingPath) => FindOwn(topology, stagingPath);

    public static EtcdTopology? FindOwn(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? staged = Find(stagingPath);
        if (staged is not null && !TopologyComparison.IsSameCluster(staged, topology))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderClusterMismatch, stagingPath, staged, topology);
        }

        return staged;
    }

    /// <summary>Checks whether the topology's file is topology.yaml in a staging folder, as it is after an import.</summary>
    public static bool IsFileOf(EtcdTopology topology)
        => topology.Path is { } path && new StagingFolder(Path.GetDirectoryName(path)!).IsTopology(path, topology);

    /// <summary>Gives a topology without a file the path of its staged copy, if a printed command can use that copy instead.</summary>
    public static EtcdTopology WithPrintablePath(EtcdTopology topology, string stagingPath)
    {
        if (topology.Path is not null || TopologySecrets.AreIn(topology))
        {
            return topology;
        }

        if (Find(stagingPath) is { } staged && TopologyComparison.AreEqual(staged, topology))
        {
            return topology with { Path = new StagingFolder(stagingPath).TopologyPath };
        }

        return topology;
    }

    // The staged copy does not record whether an existing token was generated or specified.
    public static string Text(EtcdTopology topology)
        => TopologyFile.Write(topology with { InitialClusterTokenGenerated = PendingToken.IsIn(topology) });
}
