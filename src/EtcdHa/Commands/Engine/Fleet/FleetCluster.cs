using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Commands;

/// <summary>One of the clusters that a cmdlet received from the pipeline.</summary>
/// <param name="Members">The members that the cmdlet works on.</param>
internal sealed record FleetCluster(EtcdTopology Topology, IReadOnlyList<EtcdMember> Members, string StagingPath)
{
    /// <summary>The hosts that the cmdlet's parameters name.</summary>
    public IReadOnlyList<string> NamedHosts { get; init; } = [];

    /// <summary>Returns the hosts that the operator has chosen, also in the topology's file and in its staged copy.</summary>
    public IEnumerable<string> Hosts()
    {
        EtcdTopology?[] copies =
        [
            Topology with { Members = [.. Topology.Members, .. Members] },
            Topology.Path is null ? null : TopologyFiles.TryLoad(Topology.Path),
            TopologyFiles.TryLoad(new StagingFolder(StagingPath).TopologyPath),
        ];
        return copies.OfType<EtcdTopology>().SelectMany(ListedHosts.NamesIn).Concat(NamedHosts);
    }
}
