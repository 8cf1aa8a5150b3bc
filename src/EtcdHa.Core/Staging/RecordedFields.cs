namespace EtcdHa.Core.Staging;

/// <summary>The fields that commands record in the topology file and its staged copy. A topology in a variable may predate them.</summary>
internal static class RecordedFields
{
    /// <summary>Returns the topology with all fields that commands have recorded in its file and in the staging folder.</summary>
    /// <exception cref="EtcdStagingException">See <see cref="StagedTopology.Resolve"/>.</exception>
    public static EtcdTopology Resolve(EtcdTopology topology, string stagingPath)
        => RecordedSettings.Apply(StagedTopology.Resolve(FromFile(topology, stagingPath), stagingPath), stagingPath);

    /// <summary>Takes the recorded fields from the topology's file as it is now, if that file still describes the cluster.</summary>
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

        // If the staged copy confirms the topology's cluster ID, the file is outdated because a command could not write it.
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
