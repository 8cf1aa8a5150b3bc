namespace EtcdHa.Core.Staging;

/// <summary>
/// Updates a topology with the fields that cmdlets write to the topology file and the staging folder, such as the cluster ID. A
/// <c>$topology</c> variable may have been loaded before those fields were written.
/// </summary>
internal static class RecordedFields
{
    /// <summary>Returns the topology with all fields that commands have recorded in its file and in the staging folder.</summary>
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

        // Keep the topology's cluster ID if the staging folder confirms it. A different ID in the topology file is then outdated, because
        // an earlier cmdlet could not update that file.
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
