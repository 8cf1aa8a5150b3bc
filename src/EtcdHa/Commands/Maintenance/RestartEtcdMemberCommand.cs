using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Maintenance;

namespace EtcdHa.Commands;

/// <summary>Performs a rolling restart of members, one at a time, without losing the quorum.</summary>
/// <remarks>
/// <para>Before each restart, the cmdlet waits until all previously healthy members have been healthy for 5 seconds. The leader is
/// restarted last. Before the leader is restarted, its leadership is transferred to another member.</para>
/// <para>After each restart, the cmdlet verifies that the member runs a new etcd process and is healthy. If a member does not recover, the
/// remaining members are not restarted.</para>
/// <para>The cmdlet returns one EtcdOperation object. The Details property of that object contains an EtcdMemberRestart object for each
/// member. If the rolling restart fails, the cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_HostMaintenance.</para>
/// </remarks>
/// <parameter name="Member" default="all members">The members to restart, one at a time.</parameter>
/// <example>
/// <summary>Restart all members</summary>
/// <code>Restart-EtcdMember ./etcd.yaml</code>
/// <para>Prompts once for confirmation, and then restarts the members one at a time.</para>
/// </example>
/// <example>
/// <summary>Restart one member</summary>
/// <code>Restart-EtcdMember ./etcd.yaml -Member infra1 -Confirm:$false</code>
/// <para>Restarts infra1 without prompting. The cmdlet refuses the restart if the cluster would lose its quorum while infra1 is
/// down.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Restart, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class RestartEtcdMemberCommand : ProcedureCommand
{
    /// <summary>Wildcards are allowed. The results of an earlier command select their own members.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true), SupportsWildcards, ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>
    /// Restarts a member even if the cluster loses its quorum while the member is down. For example, a single-member cluster always loses
    /// its quorum during a restart. Even with this switch, the cmdlet first waits for any temporary problem in the cluster to clear.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>
    /// The timeout for each of the three waits in a member's restart. The cmdlet waits until the restart is safe, then until the kubelet
    /// has started etcd, and then until the cluster is healthy. Specify a duration such as 90s or 5m, or a number of seconds. If the
    /// kubelet delays etcd's start because of earlier crashes (CrashLoopBackOff), the cmdlet restarts the kubelet to end the delay.
    /// Restarting the kubelet does not stop any container.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override string Activity => "Restarting members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new RestartRequest(members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override OperationSettings Limits
        => new() { HealthTimeout = HealthTimeout, MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new RestartMembersProcedure(context, members);
}
