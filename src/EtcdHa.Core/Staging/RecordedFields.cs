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
    /// Returns the topology with the cluster ID, token and CA key host from its topology file, if that file still describes the same
    /// cluster.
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

        // If the in-memory topology and the staging folder have the same cluster ID, keep that ID even if the topology file has another. In
        // that case the file is outdated, because an earlier cmdlet could not update it.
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
