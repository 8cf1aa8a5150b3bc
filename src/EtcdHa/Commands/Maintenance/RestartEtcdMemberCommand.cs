using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Performs a rolling restart of members, one at a time, without losing the quorum.</summary>
/// <remarks>
/// <para>The next member restarts only after all previously healthy members have been healthy for 5 seconds. The leader restarts last and
/// transfers its leadership first.</para>
/// <para>The cmdlet verifies that each member has a new, healthy process. If a member does not recover, the remaining members are not
/// restarted.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains an EtcdMemberRestart for each member. If the operation
/// fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_HostMaintenance.</para>
/// </remarks>
/// <example>
/// <summary>Restart all members</summary>
/// <code>$topology | Restart-EtcdMember</code>
/// <para>Prompts once, then restarts the members one at a time.</para>
/// </example>
/// <example>
/// <summary>Restart one member</summary>
/// <code>$topology | Restart-EtcdMember -Member infra1 -Confirm:$false</code>
/// <para>The restart is refused if the other members would not have a quorum.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Restart, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class RestartEtcdMemberCommand : ProcedureCommand
{
    /// <summary>
    /// Restarts a member even if the cluster loses its quorum during the restart, as a single-member cluster does. Even with this switch,
    /// the cmdlet first waits for temporary cluster problems to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// The timeout for each wait during a member's restart. The cmdlet waits three times: until the restart is safe, until the kubelet has
    /// started etcd, and until the cluster is healthy. If the kubelet delays etcd's start because of earlier crashes (CrashLoopBackOff),
    /// the cmdlet restarts the kubelet to end the delay. Restarting the kubelet stops no container. Specify a duration such as 90s or 5m,
    /// or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Restarting members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new RestartMembersProcedure(context, members);
}
