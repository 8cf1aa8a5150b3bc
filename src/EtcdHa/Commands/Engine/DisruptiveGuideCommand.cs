using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>The base class of the guide's cmdlets that may stop or restart a running member.</summary>
public abstract class DisruptiveGuideCommand : GuideCommand
{
    private bool _confirmsRoutinePlan;

    /// <summary>
    /// Allows the cmdlet to stop or restart a member even if the running cluster loses its quorum as a result. Without this switch, the
    /// cmdlet refuses to do so. Even with this switch, the cmdlet first waits for any temporary problem in the cluster to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait until it is safe to restart each member, and for the cluster to become healthy afterwards. Specify a duration such
    /// as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected sealed override bool ConfirmsRoutinePlan => _confirmsRoutinePlan;

    // With the default $ConfirmPreference (High), the cmdlet asks only before it stops or restarts a running etcd.
    private protected sealed override void Begin() => _confirmsRoutinePlan = IsDryRun
        || MyInvocation.BoundParameters.ContainsKey("Confirm")
        || !LanguagePrimitives.TryConvertTo(GetVariableValue("ConfirmPreference"), out ConfirmImpact preference)
        || preference != ConfirmImpact.High;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };
}
