using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;

namespace EtcdHa.Commands;

/// <summary>Uninstalls members from their hosts without deleting their data or changing the member list.</summary>
/// <remarks>
/// <para>The cmdlet moves the manifest out of the manifest folder and waits for etcd to exit. It then renames the kubelet drop-in and
/// configuration, the certificates in the kubeadm guide, kubeadmcfg.yaml and the data directory with a UTC time stamp, and restarts the
/// kubelet. It also cleans up a partial installation. A second run reports Unchanged.</para>
/// <para>The timer of Register-EtcdBackupSchedule is removed, but the backups stay on the host. The topology keeps the schedule, so
/// Install-EtcdCluster and Restore-EtcdCluster install the timer again.</para>
/// <para>The cmdlet first inspects all hosts and transfers the leadership if necessary. Without -AllowQuorumLoss, it refuses to continue if
/// the cluster would lose its quorum or too few other members can be queried. The cluster size does not change. To remove a member from the
/// cluster, use Remove-EtcdMember.</para>
/// <para>To reinstall a member, first rename its data directory back, and then run Install-EtcdCluster. An existing member cannot start
/// with an empty data directory ("has already been bootstrapped" in the etcd log).</para>
/// <para>The result is one EtcdOperation. Its Details are an EtcdMemberRemoval for each member.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Uninstall one member</summary>
/// <code>$topology | Uninstall-EtcdMember -Member infra2</code>
/// <para>Shows the effect on the quorum and prompts for confirmation. The result has the new paths of the renamed files.</para>
/// </example>
/// <example>
/// <summary>Preview the changes</summary>
/// <code>$topology | Uninstall-EtcdMember -Member infra2 -WhatIf</code>
/// <para>Inspects the hosts and changes nothing.</para>
/// </example>
[Cmdlet(VerbsLifecycle.Uninstall, "EtcdMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class UninstallEtcdMemberCommand : UninstallCommand
{
    private protected override string Activity => "Uninstalling members";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Stop, members);

    private protected override void Check(EtcdTopology topology)
    {
        if (Member is null)
        {
            throw new EtcdTopologyException(EtcdError.MemberRequired, topology);
        }
    }

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new UninstallProcedure(context, members, endsCluster: false);
}
