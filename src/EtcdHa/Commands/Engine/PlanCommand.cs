namespace EtcdHa.Commands;

/// <summary>The base class of cmdlets that compute the installation plan of a cluster.</summary>
public abstract class PlanCommand : ClusterCommand
{
    /// <summary>
    /// Specifies what to do if a host has etcd data from an earlier member but no installed member. Refuse (the default) reports an error
    /// that names the member and cluster of the data. MoveAside renames the data directory with a time stamp. Adopt uses the data if its
    /// member ID and cluster ID are the expected ones. If the cluster's unique initial-cluster-token proves that the data is the member's
    /// own, the data is always used. No data is deleted.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>The plan settings that this cmdlet's parameters specify.</summary>
    private protected EtcdPlanSettings Settings => new() { StaleData = StaleData };
}
