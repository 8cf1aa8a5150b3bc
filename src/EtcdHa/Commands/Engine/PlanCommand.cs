namespace EtcdHa.Commands;

/// <summary>The base class of cmdlets that compute the installation plan of a cluster.</summary>
public abstract class PlanCommand : ClusterCommand
{
    /// <summary>
    /// Specifies what to do if a host has no installed member but still has etcd data from an earlier member. With Refuse (the default),
    /// the cmdlet reports an error that says which member and cluster the data belongs to. With MoveAside, the cmdlet adds a time stamp to
    /// the name of the data directory. With Adopt, the new member uses the data if the member ID and cluster ID in the data match the
    /// topology. There is one exception. If the topology has a unique initial-cluster-token, matching IDs prove that the data belongs to
    /// the member being installed. The member then uses the data regardless of this parameter. Data is never deleted.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    private protected EtcdPlanSettings Settings => new() { StaleData = StaleData };
}
