using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Membership;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Gives a member of a running cluster another name, with one restart.</summary>
/// <remarks>
/// <para>Its ID, address and data stay. New certificates name it as it is called then; the staging folder's files of the old name go, and
/// the other hosts' kubeadmcfg.yaml follows. It is refused where too few others would serve meanwhile. An interrupted renaming is gone on
/// with by the same command.</para>
/// </remarks>
/// <example>
/// <summary>Call infra2 by another name</summary>
/// <code>$topology = ($topology | Rename-EtcdMember -Member infra2 -NewName etcd-c).Topology</code>
/// <para>Asks first, and ends when the member serves by its new name. The topology that comes back has it.</para>
/// </example>
[Cmdlet(VerbsCommon.Rename, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdMembershipChange))]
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
    private protected override bool MayLoseQuorum => AllowQuorumLoss;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdMember member = OneOf(cluster);
        EtcdMember renamed = TopologyRules.ValidateMember(member with { Name = NewName });
        EtcdQuorum now = await ObserveAsync(cluster, member, cancellationToken);
        EtcdQuorumMember found = Voter(cluster, now, member, renamed);
        EtcdTopology desired = Validated(cluster, now, member, renamed);
        await using ClusterWork work = cluster.With(desired, renamed.Name);
        string effect = $"Call it {renamed} from now on, with new certificates and one restart{CaKeyEffect(desired, renamed)}";
        if (await cluster.Pipeline.ShouldProcessAsync($"{member} ({cluster.Hosts.NameOf(member)})", effect))
        {
            string finish = $"Rename-EtcdMember -Member {member} -NewName {renamed}";
            await ChangeAsync(work, desired, EtcdMembershipStatus.Renamed, finish, RenameAsync, cancellationToken);
        }

        async Task<ClusterView?> RenameAsync(ClusterMembership membership)
        {
            ClusterView? view = await membership.RestartAsync(found.Id!, cancellationToken);
            if (view is not null && renamed.Name != member.Name)
            {
                new StagingFolder(cluster.StagingPath).RemoveMember(member);
            }

            return view;
        }
    }
}
