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
    /// Rereads the file that a topology was loaded from, and returns the topology with three values updated from that file. The values are
    /// the cluster ID, the initial-cluster-token and caKeyHost. If the file now describes a different cluster, the topology is returned
    /// unchanged.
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

        // Keep the cluster ID of the in-memory topology if the topology file or the staging folder has the same ID. A match with the
        // staging folder alone is enough, because an earlier cmdlet may have been unable to write the ID to the topology file.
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
