using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

namespace EtcdHa.Commands;

/// <summary>Gives a member of a running cluster another name, with one restart.</summary>
/// <remarks>
/// <para>Its ID, address and data stay. New certificates name it as it is called then; the staging folder's files of the old name go, and
/// the other hosts' kubeadmcfg.yaml follows. It is refused where too few others would serve meanwhile. An interrupted renaming is gone on
/// with by the same command.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdMembershipChange.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Call infra2 by another name</summary>
/// <code>$topology = ($topology | Rename-EtcdMember -Member infra2 -NewName etcd-c).Topology</code>
/// <para>Asks first, and ends when the member serves by its new name. The topology that comes back has it.</para>
/// </example>
[Cmdlet(VerbsCommon.Rename, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class RenameEtcdMemberCommand : MembershipCommand
{
    /// <summary>The new name: an RFC 1123 subdomain in lower case.</summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string NewName { get; set; } = null!;

    /// <summary>Goes on also where the running cluster stops answering meanwhile, after waiting for what can be waited for.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    private protected override string Activity => "Renaming a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ChangeMember, members);

    private protected override OperationSettings Limits => base.Limits with { MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new RenameMemberProcedure(context, MemberList.OneOf(context, members), NewName) { Install = Install };
}
