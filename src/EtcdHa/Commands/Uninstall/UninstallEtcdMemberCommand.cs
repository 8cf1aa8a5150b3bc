using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;

namespace EtcdHa.Commands;

/// <summary>Takes members off their hosts: manifest out, etcd's end, kubelet back, certificates and data aside. Nothing is
/// deleted.</summary>
/// <remarks>
/// <para>The manifest goes first, out of the folder whose every file the kubelet runs; then etcd's end is waited for. Only then the
/// kubelet's drop-in and configuration, the certificates of the page's lists, kubeadmcfg.yaml and the member's data are renamed to lie
/// beside their places with a time stamp in UTC, and the kubelet is restarted. What was half built is taken apart as far as it is there; a
/// second run says Unchanged. A timer of Register-EtcdBackupSchedule is removed; the backups on the host stay. The
/// topology keeps the schedule, so Install-EtcdCluster and Restore-EtcdCluster install the timer again.</para>
/// <para>All members' hosts are looked at first. A removal by which the running cluster stops answering is refused without
/// -AllowQuorumLoss, and so is one where too few others can be asked. The leadership is moved away first. The members that stay still count
/// this one as theirs: their cluster's size does not change by this.</para>
/// <para>To put a member back, rename its data back first, then run Install-EtcdCluster: a member that its cluster knows does not start
/// with an empty directory ("has already been bootstrapped" in etcd's log).</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdMemberRemoval for each member.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Take one member off its host</summary>
/// <code>$topology | Uninstall-EtcdMember -Member infra2</code>
/// <para>Says what that means for the quorum and asks; then shows where everything lies now.</para>
/// </example>
/// <example>
/// <summary>See what would be done</summary>
/// <code>$topology | Uninstall-EtcdMember -Member infra2 -WhatIf</code>
/// <para>Looks at the hosts and changes nothing.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Uninstall, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class UninstallEtcdMemberCommand : UninstallCommand
{
    private protected override string Activity => "Removing members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Stop, members);

    private protected override void Check(EtcdTopology topology)
    {
        if (Member is null)
        {
            throw new EtcdTopologyException(EtcdError.MemberNotNamed, topology);
        }
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new UninstallProcedure(context, members, endsCluster: false);
}
