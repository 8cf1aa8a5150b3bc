using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that run one installation step and may stop or restart a running etcd member while doing so.
/// </summary>
public abstract class DisruptiveStepCommand : StepCommand
{
    private bool _confirmsPlan;

    /// <summary>
    /// Continues even if the change makes the running cluster lose its quorum. The cmdlet first waits for temporary problems to clear.
    /// Without this switch, such a change is refused.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// How long to wait until it is safe to restart each member, and for the cluster to become healthy afterwards. Specify a duration such
    /// as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected sealed override bool ConfirmsPlan => _confirmsPlan;

    // Decides when the cmdlet asks for confirmation. With the default $ConfirmPreference (High), it asks only before it stops or restarts a
    // running etcd. It therefore does not ask when it installs a new cluster or has nothing to change.
    private protected sealed override void Begin() => _confirmsPlan = IsDryRun
        || MyInvocation.BoundParameters.ContainsKey("Confirm")
        || !LanguagePrimitives.TryConvertTo(GetVariableValue("ConfirmPreference"), out ConfirmImpact preference)
        || preference != ConfirmImpact.High;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };
}
