using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Membership;

namespace EtcdHa.Commands;

/// <summary>Brings a member to another address of its host, with the data it has, and one restart.</summary>
/// <remarks>
/// <para>Give the host the new address beside the old one first, and let SSH know its key there (Get-EtcdSshHostKey). The others must reach
/// it, which is tried. Then the member's certificates get the new address, its peers are told, and it restarts there; the others run on.
/// It is refused where too few others would serve meanwhile. To go on with an interrupted move, run the same command again.</para>
/// <para>API servers that name the member's old client URL in --etcd-servers lose it with the restart and go on with the others: give them
/// the new one (Update-EtcdExternalConfig), and then take the old address off the host. Until the next renewal the certificates name both.
/// Move one member after the other: of a cluster whose addresses all changed at once none finds another.</para>
/// <para>A member with a DNS name or an SSH target of its own keeps them. Where the CA's key is elsewhere, renew the certificates first:
/// Update-EtcdCertificate -AddSan.</para>
/// <para>The result is one EtcdOperation. Its Details are one EtcdMembershipChange.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Another address for one member</summary>
/// <code>$topology = ($topology | Move-EtcdMember -Member infra1 -Address 10.0.1.7).Topology</code>
/// <para>Asks first, and ends when the member serves there. The topology that comes back has the new address.</para>
/// </example>
[Cmdlet(VerbsCommon.Move, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class MoveEtcdMemberCommand : MembershipCommand
{
    /// <summary>The IPv4 or IPv6 address that the member's host has now, too.</summary>
    [Parameter(Mandatory = true), ValidateNotNullOrEmpty]
    public string Address { get; set; } = null!;

    /// <summary>Goes on also where the running cluster stops answering meanwhile, after waiting for what can be waited for.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    private protected override string Activity => "Moving a member";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.ChangeMember, members);

    private protected override OperationSettings Limits => base.Limits with { MayLoseQuorum = AllowQuorumLoss };

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new MoveMemberProcedure(context, MemberList.OneOf(context, members), Address) { Install = Install };
}
