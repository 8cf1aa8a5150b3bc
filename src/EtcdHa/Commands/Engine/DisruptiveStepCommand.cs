using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>A step that may disrupt a running etcd.</summary>
public abstract class DisruptiveStepCommand : StepCommand
{
    private bool _confirmsPlan;

    /// <summary>Continues even if the running cluster loses its quorum, after waiting for a safe moment. Without this switch, such a
    /// change is refused.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait until it is safe to restart each member, and for the cluster to become healthy afterwards. Specify a duration such
    /// as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected sealed override bool ConfirmsPlan => _confirmsPlan;

    // Only a restart has a high impact. With the default preference, a first build and a run without changes therefore do not prompt.
    private protected sealed override void Begin() => _confirmsPlan = IsDryRun
        || MyInvocation.BoundParameters.ContainsKey("Confirm")
        || !LanguagePrimitives.TryConvertTo(GetVariableValue("ConfirmPreference"), out ConfirmImpact preference)
        || preference != ConfirmImpact.High;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };
}
