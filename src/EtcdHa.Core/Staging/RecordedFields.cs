namespace EtcdHa.Core.Staging;

/// <summary>
/// Brings an in-memory topology up to date with values that cmdlets have saved to the topology file or the staging folder, such as the
/// cluster ID. This is needed because the user's <c>$topology</c> variable may have been loaded before the values were saved.
/// </summary>
internal static class RecordedFields
{
    /// <summary>
    /// Returns the topology, updated with the values that earlier cmdlets saved to the topology file and the staging folder.
    /// </summary>
    /// <exception cref="EtcdStagingException">See <see cref="StagedTopology.Resolve"/>.</exception>
    public static EtcdTopology Resolve(EtcdTopology topology, string stagingPath)
        => RecordedSettings.Apply(StagedTopology.Resolve(FromFile(topology, stagingPath), stagingPath), stagingPath);

    /// <summary>
    /// Returns the in-memory topology, updated with three values from its topology file: the cluster ID, the initial-cluster-token and the
    /// host of the CA key. Nothing is updated if the file now describes a different cluster.
    /// </summary>
    public static EtcdTopology FromFile(EtcdTopology topology, string stagingPath)
    {
        if (topology.Path is not { } path || TopologyStore.TryLoad(path) is not { } file || !StagedTopology.IsSameCluster(file, topology))
        {
            return topology;
        }

        topology = topology with
        {
            CaKeyHost = StagedTopology.WithCaKeyHost(topology with { CaKeyHost = null }, file).CaKeyHost ?? topology.CaKeyHost,
        };

        // Keep the in-memory cluster ID if the topology file or the staging folder confirms it. If only the staging folder confirms it, the
        // topology file is outdated, because an earlier cmdlet could not write that file.
        if (file.ClusterId == topology.ClusterId
            || (topology.ClusterId is not null && TopologyStore.TryLoad(new StagingFolder(stagingPath).TopologyPath)?.ClusterId is { } id
                && id == topology.ClusterId))
        {
            return topology;
        }

        return topology with
        {
            ClusterId = file.ClusterId,
            InitialClusterToken = StagedTopology.IsTokenPending(file) ? topology.InitialClusterToken : file.InitialClusterToken,
            IsTokenGenerated = file.IsTokenGenerated,
        };
    }
}
