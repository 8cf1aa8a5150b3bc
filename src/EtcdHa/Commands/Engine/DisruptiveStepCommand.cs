using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>A step that may disrupt a running etcd.</summary>
public abstract class DisruptiveStepCommand : StepCommand
{
    /// <summary>Continues even if the running cluster loses its quorum, after waiting for a safe moment. Without this switch, such a
    /// change is refused.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Seconds the running cluster has to allow each restart, and to become healthy again after it.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = TimeSpan.FromSeconds(HealthTimeoutSec), MayLoseQuorum = AllowQuorumLoss };
}
