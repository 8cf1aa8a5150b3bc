namespace EtcdHa.Commands;

/// <summary>One of the clusters that a cmdlet received from the pipeline.</summary>
/// <param name="Members">The members that the cmdlet works on.</param>
internal sealed record FleetCluster(EtcdTopology Topology, IReadOnlyList<EtcdMember> Members, string StagingPath);
