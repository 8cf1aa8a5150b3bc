using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

namespace EtcdHa.Commands;

/// <summary>Removes a member from a running cluster permanently. The cmdlet also uninstalls the member from its host.</summary>
/// <remarks>
/// <para>The cluster size decreases by one. If the member is the leader, the leadership is first transferred to another member. The cmdlet
/// refuses the removal if too few healthy members would remain. While etcd has a Corrupt alarm, the cmdlet also refuses to remove a healthy
/// member that has the same data as the majority of the members.</para>
/// <para>The cmdlet refuses to remove a healthy member that is the last working endpoint of an API server in the topology's controlPlane.
/// Run Update-EtcdExternalConfig first.</para>
/// <para>On the member's host, the cmdlet moves the etcd manifest out of the manifest folder and waits for etcd to exit. It then renames
/// the certificates, the kubelet files and the etcd data. Nothing is deleted. If the host is unreachable, the cmdlet reports that it could
/// not uninstall the member. In that case, do not bring the host back online with its old etcd installation.</para>
/// <para>A healthy member is stopped before it is removed from etcd's member list, so that it can finish its pending requests. If stopping
/// the member would break the quorum, as in a cluster of two, the cmdlet writes a warning and removes the member while it is still running.
/// If the command is interrupted after the stop but before the removal, run the command again to finish the removal. To keep the member
/// instead, run Start-EtcdMember.</para>
/// <para>If the member's host stores the CA key, the cmdlet sets the topology's caKeyHost field to none. In that case, the staging folder
/// must have a copy of the CA key, or the cmdlet refuses the removal.</para>
/// <para>To uninstall a member from its host but keep it in the member list, use Clear-EtcdHost.</para>
/// <para>To remove a member that is not in the topology, use -MemberId with the ID that Get-EtcdMember shows. The cmdlet does not change
/// the host of such a member.</para>
/// <para>The cmdlet's output contains the new topology. The topology file and the staging folder are also updated. Afterwards, run
/// Update-EtcdExternalConfig to remove the member from the API servers' list of etcd endpoints.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdMembershipChange. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_AddRemoveMember.</para>
/// </remarks>
/// <example>
/// <summary>Scale from five members to three</summary>
/// <code>'infra4', 'infra3' | ForEach-Object { Remove-EtcdMember ./etcd.yaml -Member $_ }</code>
/// <para>Removes the members one at a time. Each command prompts for confirmation.</para>
/// </example>
/// <example>
/// <summary>Remove a member that is not in the topology</summary>
/// <code>Remove-EtcdMember ./etcd.yaml -MemberId 8211f1d0f64f3269</code>
/// <para>Use -MemberId for a member that was added with etcdctl. Get-EtcdMember shows such a member as NotInTopology.</para>
/// </example>
[Cmdlet(VerbsCommon.Remove, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = nameof(Member))]
[OutputType(typeof(EtcdOperation))]
public sealed class RemoveEtcdMemberCommand : ProcedureCommand
{
    /// <summary>
    /// The name of the member to remove. Wildcards are allowed, but must match one member. If you pipe in an object that has a Member
    /// property, the cmdlet takes the member from that property.
    /// </summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true, ParameterSetName = nameof(Member))]
    [SupportsWildcards, ValidateNotNullOrEmpty, ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>The hexadecimal ID of a member that is not in the topology.</summary>
    [Parameter(Mandatory = true, ParameterSetName = nameof(MemberId)), ValidateNotNullOrEmpty]
    public string? MemberId { get; set; }

    /// <summary>
    /// Removes the member even if it is the last one with the old etcd version in an unfinished upgrade. The upgrade cannot be rolled back
    /// afterwards.
    /// </summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    /// <summary>
    /// Removes the member even if its data differs and may be the correct data, because the majority may have started empty. You lose the
    /// data that only this member has. Get-EtcdCluster shows both sides.
    /// </summary>
    [Parameter(ParameterSetName = nameof(Member))]
    public SwitchParameter AllowDataLoss { get; set; }

    /// <summary>
    /// How long to wait for the cluster to reach a state in which the member can be removed safely. After the removal, the cmdlet waits up
    /// to the same time for the cluster to become healthy. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override string Activity => "Removing a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => MemberId is null
        ? new RemoveMemberRequest(MembershipRequest.OneOf(members)) { MayFinishUpgrade = FinishUpgrade, MayLoseData = AllowDataLoss }
        : new RemoveUnknownMemberRequest(members, MemberId) { MayFinishUpgrade = FinishUpgrade };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => MemberId is null
        ? new RemoveMemberProcedure(context, MembershipRequest.OneOf(members))
        : new RemoveUnknownMemberProcedure(context, MemberId);
}
