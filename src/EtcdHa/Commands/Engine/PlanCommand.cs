namespace EtcdHa.Commands;

/// <summary>The base class of cmdlets that compute the installation plan of a cluster.</summary>
public abstract class PlanCommand : ClusterCommand
{
    /// <summary>
    /// Specifies what to do if a host has no installed member but still has etcd data from an earlier member. Refuse (the default) reports
    /// an error that says which member and cluster the data belongs to. MoveAside renames the data directory with a time stamp. Adopt uses
    /// the data if the member ID and cluster ID in the data match the topology. This parameter is ignored if the cluster's unique
    /// initial-cluster-token proves that the data belongs to the member being installed; such data is always used. No data is deleted.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>The plan settings that this cmdlet's parameters specify.</summary>
    private protected EtcdPlanSettings Settings => new() { StaleData = StaleData };
}
