using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that changes who the members of a running cluster are, one at a time.</summary>
public abstract class MembershipCommand : ProcedureCommand
{
    /// <summary>What to do about data that an earlier member left on a host: Refuse (the default), MoveAside or Adopt. See
    /// Install-EtcdCluster. Nothing is deleted.</summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>Seconds the running cluster has to allow each change, and to serve again after it.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected EtcdPlanSettings Install => new() { StaleData = StaleData };

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };
}
