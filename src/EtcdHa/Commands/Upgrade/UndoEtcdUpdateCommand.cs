using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Features.Upgrade;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Brings a cluster back to the version of etcd that it had, as long as one member still runs it.</summary>
/// <remarks>
/// <para>After Update-EtcdCluster -HoldLast, or one that has paused. Members that are new get the old version one after the other, with
/// their data, the leader last, after a snapshot. Topology file and staging folder follow.</para>
/// <para>Once no member is old, the data is of the new minor, and the old etcd does not start with it: that is refused. From etcd 3.6 on
/// Update-EtcdCluster -Downgrade leads there.</para>
/// <para>Such a downgrade it takes back, as long as one member still has the newer version: etcd cancels it, and the members that were
/// brought back get that version again. etcd may forget a downgrade before its last member, and the staging folder does not: without that
/// folder name the version with Update-EtcdCluster instead. The same holds on the way to an older patch.</para>
/// </remarks>
/// <example>
/// <summary>Go back</summary>
/// <code>$topology = ($topology | Undo-EtcdUpdate).Topology | Select-Object -Last 1</code>
/// <para>Asks once, and ends when all members run the old version again.</para>
/// </example>
[Cmdlet(VerbsCommon.Undo, "EtcdUpdate", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdRun))]
public sealed class UndoEtcdUpdateCommand : UpgradeCommand
{
    private protected override string Activity => "Going back to the old etcd";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Upgrade, members);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.RequireAllMembers("Undo-EtcdUpdate");

        // Whether there is a way back, only the hosts of all members tell.
        await Task.WhenAll(cluster.Topology.Members.Select(m => cluster.Hosts.OpenAsync(m, cancellationToken)));
        ClusterView view = await ObserveAsync(cluster, cancellationToken);
        if (ClusterUpgrade.Before(view, new StagingFolder(cluster.StagingPath).IsDowngrading) is not { } before)
        {
            string versions = ClusterUpgrade.Versions(view);
            throw new EtcdClusterException(EtcdError.EtcdUpdateWindowClosed, cluster.Topology, versions) { Subject = view.Quorum };
        }

        await UpdateAsync(cluster, view, before, holdLast: false, mayDowngrade: false, cancellationToken);
    }
}
