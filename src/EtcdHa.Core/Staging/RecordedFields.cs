namespace EtcdHa.Core.Staging;

/// <summary>
/// Brings an in-memory topology up to date with values that cmdlets have saved to the topology file or the staging folder, such as the
/// cluster ID. This is needed because the user's <c>$topology</c> variable may have been loaded before the values were saved.
/// </summary>
internal static class RecordedFields
{
    /// <summary>
    /// Returns an up-to-date copy of an in-memory topology. The copy includes values, such as the cluster ID, that earlier cmdlets saved in
    /// the topology file or the staging folder.
    /// </summary>
    /// <exception cref="EtcdStagingException">See <see cref="StagedTopology.Resolve"/>.</exception>
    public static EtcdTopology Resolve(EtcdTopology topology, string stagingPath)
        => RecordedSettings.Apply(StagedTopology.Resolve(FromFile(topology, stagingPath), stagingPath), stagingPath);

    /// <summary>
    /// Rereads the file that a topology was loaded from, and returns the topology with its cluster ID, UID, initial-cluster-token and
    /// caKeyHost. If the file now describes a different cluster, the topology is returned unchanged.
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
            ClusterUid = file.ClusterUid ?? topology.ClusterUid,
        };

        // Decide whether the in-memory topology can keep its cluster ID. It can if either the topology file or the staging folder has the
        // same ID. The topology file does not have to match, because an earlier cmdlet may have been unable to write the ID to that file.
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
