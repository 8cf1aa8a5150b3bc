using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Upgrade;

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
/// <para>The result is one EtcdOperation. Its Details are one EtcdRun.
/// A failed run is a terminating error. See about_EtcdHa_Operations.</para>
/// </remarks>
/// <example>
/// <summary>Go back</summary>
/// <code>$topology = ($topology | Undo-EtcdUpdate).Topology</code>
/// <para>Asks once, and ends when all members run the old version again.</para>
/// </example>
[Cmdlet(VerbsCommon.Undo, "EtcdUpdate", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(EtcdOperation))]
public sealed class UndoEtcdUpdateCommand : UpgradeCommand
{
    private protected override string Activity => "Going back to the old etcd";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Upgrade, members);

    private protected override Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members)
        => new UpgradeProcedure(context, new(null, null, new() { StaleData = StaleData }));
}
