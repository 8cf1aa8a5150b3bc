using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

namespace EtcdHa.Commands;

/// <summary>Removes a member from a running cluster permanently and uninstalls it from its host.</summary>
/// <remarks>
/// <para>The cluster size decreases by one. A leader transfers its leadership first. The removal is refused if too few healthy members
/// would remain. During a Corrupt alarm, it is also refused for a healthy member whose data matches the majority.</para>
/// <para>On the host, the cmdlet removes the manifest from the manifest folder and waits for etcd to exit. It then renames the
/// certificates, the kubelet files and the data. Nothing is deleted. If the host is unreachable, the cmdlet reports that; do not bring that
/// host back online unchanged.</para>
/// <para>A healthy member is stopped before it is removed, so that it finishes the requests that it has accepted. If stopping the member
/// would lose the quorum, as in a cluster of two, the member is removed while it is running, with a warning. If the command is interrupted
/// between the stop and the removal, run the command again, or run Start-EtcdMember.</para>
/// <para>If the member has the CA key, the topology gets caKeyHost: none. The removal is refused if the staging folder has no copy of the
/// key.</para>
/// <para>To uninstall a member from its host but keep it in the member list, use Uninstall-EtcdMember.</para>
/// <para>To remove a member that is not in the topology, use -MemberId with the ID that Get-EtcdMember shows. Its host is not
/// changed.</para>
/// <para>The result contains the new topology. The topology file and the staging folder are also updated. Run Update-EtcdExternalConfig to
/// remove the member from the API servers.</para>
/// <para>The cmdlet returns one EtcdOperation object. Its Details property contains one EtcdMembershipChange. If the operation fails, the
/// cmdlet reports a terminating error. See about_EtcdHa_Operations.</para>
/// <para>See about_EtcdHa_AddRemoveMember.</para>
/// </remarks>
/// <example>
/// <summary>Scale from five members to three</summary>
/// <code>'infra4', 'infra3' | ForEach-Object { $topology = ($topology | Remove-EtcdMember -Member $_).Topology }</code>
/// <para>Removes the members one at a time. Each command prompts for confirmation.</para>
/// </example>
/// <example>
/// <summary>Remove a member that is not in the topology</summary>
/// <code>$topology | Remove-EtcdMember -MemberId 8211f1d0f64f3269</code>
/// <para>Use this for a member that was added with etcdctl. Get-EtcdMember shows it as NotInTopology.</para>
/// </example>
[Cmdlet(VerbsCommon.Remove, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class RemoveEtcdMemberCommand : ProcedureCommand
{
    /// <summary>The hexadecimal ID of a member that is not in the topology.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string? MemberId { get; set; }

    /// <summary>
    /// Removes the member even if it is the last one with the old etcd version in an unfinished upgrade. The upgrade cannot be rolled back
    /// afterwards.
    /// </summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    /// <summary>
    /// How long to wait until the member can be removed safely. The same timeout applies to waiting for a healthy cluster after the
    /// removal. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan HealthTimeout { get; set; } = TimeSpan.FromSeconds(120);

    private protected override OperationSettings Limits => new() { HealthTimeout = HealthTimeout };

    private protected override string Activity => "Removing a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RemoveMember, members) { MayFinishUpgrade = FinishUpgrade };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members) => MemberId is null
        ? new RemoveMemberProcedure(context, MemberList.OneOf(context, members))
        : new RemoveUnknownMemberProcedure(context, MemberId);
}
