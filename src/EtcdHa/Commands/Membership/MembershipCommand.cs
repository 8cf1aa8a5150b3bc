using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>The base class of cmdlets that change the membership of a running cluster, one member at a time.</summary>
public abstract class MembershipCommand : ProcedureCommand
{
    /// <summary>
    /// Specifies what to do if a host still has the etcd data of an earlier member. Refuse (the default) reports an error. MoveAside
    /// renames the data directory. Adopt reuses the data if its member ID and cluster ID match the topology. No option deletes data. For
    /// details, see Install-EtcdCluster.
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>
    /// How long to wait for the cluster to become healthy. The timeout applies separately before and after each change to the cluster.
    /// Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected EtcdPlanSettings Install => new() { StaleData = StaleData };

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };
}
