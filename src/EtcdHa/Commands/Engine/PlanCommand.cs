namespace EtcdHa.Commands;

/// <summary>A cmdlet that plans a cluster.</summary>
public abstract class PlanCommand : ClusterCommand
{
    /// <summary>
    /// Specifies how to handle data that an earlier member left on a host where no member is installed. Refuse (the default) reports an
    /// error that names the owner of the data. MoveAside renames the data directory with a time stamp. Adopt uses the data if its member ID
    /// and cluster ID are the expected ones. The member's own data, identified by the cluster token, is always used. No data is deleted.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>The settings from the parameters, which are stored in the plan.</summary>
    private protected EtcdPlanSettings Settings => new() { StaleData = StaleData };
}
