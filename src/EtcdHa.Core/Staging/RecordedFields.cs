using EtcdHa.Core.Files;

namespace EtcdHa.Core.Staging;

/// <summary>The fields that commands record in the topology file and its staged copy. A topology in a variable may predate them.</summary>
internal static class RecordedFields
{
    // The recorded fields other than the cluster ID and the token. Copy takes the topology and the source of the field.
    private static readonly (Func<EtcdTopology, bool> IsUnset, Func<EtcdTopology, EtcdTopology, EtcdTopology> Copy)[] Decisions =
    [
        (t => t.CaKeyHost is null, (t, source) => source.CaKeyHost is EtcdTopology.NoCaKeyHost || t.Members.Any(source.HoldsCaKey)
            ? t with { CaKeyHost = source.CaKeyHost } : t),
    ];

    /// <summary>Takes the recorded fields from the topology's file as it is now, if that file still describes the cluster.</summary>
    public static EtcdTopology FromFile(EtcdTopology topology, string stagingPath)
    {
        if (topology.Path is not { } path || TopologyStore.TryLoad(path) is not { } file
            || !file.Members.Any(m => topology.Members.Any(own => own.Address == m.Address)))
        {
            return topology;
        }

        topology = Decisions.Aggregate(topology, (t, d) => d.Copy(t, file));

        // If the staged copy confirms the topology's ID, the file is the one that is behind: a command could not write it.
        if (file.ClusterId == topology.ClusterId
            || (topology.ClusterId is not null && TopologyStore.TryLoad(new StagingFolder(stagingPath).TopologyPath)?.ClusterId is { } id
                && id == topology.ClusterId))
        {
            return topology;
        }

        return topology with
        {
            ClusterId = file.ClusterId,
            InitialClusterToken = StagedTopology.IsUndecided(file) ? topology.InitialClusterToken : file.InitialClusterToken,
            IsTokenGenerated = file.IsTokenGenerated,
        };
    }

    /// <summary>For a topology without a file, takes the decisions that it leaves unset from the staged copy.</summary>
    public static EtcdTopology FromStaged(EtcdTopology topology, EtcdTopology staged)
        => topology.Path is null ? Decisions.Where(d => d.IsUnset(topology)).Aggregate(topology, (t, d) => d.Copy(t, staged)) : topology;
}
