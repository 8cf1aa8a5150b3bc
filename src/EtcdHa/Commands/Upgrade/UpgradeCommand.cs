using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that gives the members of a running cluster another version of etcd, one after the other.</summary>
public abstract class UpgradeCommand : ProcedureCommand
{
    /// <summary>Seconds a kubelet has to come up after its restart.</summary>
    [Parameter, ValidateRange(1, 600)]
    public int TimeoutSec { get; set; } = 30;

    /// <summary>Seconds the running cluster has to allow each restart, and to serve again after it.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    /// <summary>Goes on also where the running cluster stops answering by it, such as one of a single member.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>What to do about data that an earlier member left on a host: Refuse (the default), MoveAside or Adopt. See
    /// Install-EtcdCluster. Nothing is deleted.</summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    private protected sealed override bool AllowsSomeMembers => false;

    private protected sealed override OperationSettings Limits => new()
    {
        KubeletTimeout = TimeSpan.FromSeconds(TimeoutSec),
        HealthTimeout = TimeSpan.FromSeconds(HealthTimeoutSec),
        MayLoseQuorum = AllowQuorumLoss,
    };
}
