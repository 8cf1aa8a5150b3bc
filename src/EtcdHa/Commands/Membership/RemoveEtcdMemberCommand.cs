using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

namespace EtcdHa.Commands;

/// <summary>Removes a member from a running cluster for good, and takes it off its host.</summary>
/// <remarks>
/// <para>The others then count one member less; a leader hands its leadership over first. It is refused where too few others would serve,
/// and under the alarm Corrupt for a member that serves the data which most have.
/// On the member's host the manifest goes out, etcd's end is waited for, and certificates, the kubelet's files and the data are moved
/// aside; nothing is deleted. A host that cannot be reached is told of: it must not run again as it is.</para>
/// <para>A healthy member is stopped before it is removed, so that it finishes the requests it has accepted. If the others would have no
/// quorum meanwhile, as in a cluster of two, it is removed while it runs, with a warning. If the command is interrupted
/// between the two steps, run it again, or run Start-EtcdMember.</para>
/// <para>If the member has the CA key, the topology gets caKeyHost: none. The removal is refused if the staging folder has no copy of the
/// key.</para>
/// <para>Uninstall-EtcdMember takes a member off its host and lets the cluster go on counting it.</para>
/// <para>A member that the topology does not have is named by its ID, which Get-EtcdMember shows (-MemberId). Its host is not
/// touched.</para>
/// <para>The result carries the new topology; the staging folder has it, too, and its file is updated in place. API
/// servers learn of it by Update-EtcdExternalConfig.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdMembershipChange.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>From five members to three</summary>
/// <code>'infra4', 'infra3' | ForEach-Object { $topology = ($topology | Remove-EtcdMember -Member $_).Topology }</code>
/// <para>One after the other; each asks first.</para>
/// </example>
/// <example>
/// <summary>A member that no topology has</summary>
/// <code>$topology | Remove-EtcdMember -MemberId 8211f1d0f64f3269</code>
/// <para>Somebody added it by etcdctl; Get-EtcdMember showed it as NotInTopology.</para>
/// </example>
[Cmdlet(VerbsCommon.Remove, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class RemoveEtcdMemberCommand : ProcedureCommand
{
    /// <summary>ID, in hex, of a member that the topology does not have.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string? MemberId { get; set; }

    /// <summary>Continues although an upgrade is unfinished and this is the last member with the old version of etcd. The upgrade cannot
    /// be rolled back afterwards.</summary>
    [Parameter]
    public SwitchParameter FinishUpgrade { get; set; }

    /// <summary>How long to wait for the cluster to allow the removal, and to become healthy after it.</summary>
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
