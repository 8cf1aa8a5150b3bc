namespace EtcdHa.Commands;

/// <summary>One of the clusters that a cmdlet received from the pipeline.</summary>
/// <param name="Members">The members that the cmdlet works on.</param>
internal sealed record FleetCluster(EtcdTopology Topology, IReadOnlyList<EtcdMember> Members, string StagingPath)
{
    /// <summary>The saved plan to run, for Invoke-EtcdPlan.</summary>
    public EtcdPlan? Plan { get; init; }

    /// <summary>The TargetObject of an error that has no subject of its own.</summary>
    public object Target => (object?)Plan ?? Topology;
}
