namespace EtcdHa.Commands;

/// <summary>A cmdlet that plans a cluster.</summary>
public abstract class PlanCommand : ClusterCommand
{
    /// <summary>What is done about data that an earlier member left where none is installed: Refuse (the default) is an error that says
    /// whose it is, MoveAside renames it with a time stamp, Adopt goes on with it when its member and cluster ID are the expected ones. The
    /// member's own data, proved by the cluster's own token, is always gone on with; nothing is deleted.</summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>What was asked for, for the plan to keep.</summary>
    private protected EtcdPlanSettings Settings => new() { StaleData = StaleData };
}
