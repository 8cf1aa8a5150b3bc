using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>Shows the members of a running cluster by its own list, joined with their hosts: one row each, with the cmdlet that mends
/// what is wrong.</summary>
/// <remarks>
/// <para>Members that joined half are told apart: added and never started, failing at each start, or learners that wait for their vote. So
/// are members that are down from those that lost their data, and those that only the cluster has, or only the topology.</para>
/// <para>Format-List * shows more: IDs, peer URLs, the container, and whose data the host has. Nothing is changed.</para>
/// </remarks>
/// <example>
/// <summary>Who the members are, and how</summary>
/// <code>$topology | Get-EtcdMember</code>
/// <para>One row a member.</para>
/// </example>
/// <example>
/// <summary>Repair what has lost its data</summary>
/// <code>$topology | Get-EtcdMember | Where-Object State -EQ DataLost | Repair-EtcdMember</code>
/// <para>Asks first.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdMember")]
[OutputType(typeof(EtcdMemberStatus))]
public sealed class GetEtcdMemberCommand : ClusterCommand
{
    private protected override string Activity => "Looking at the members";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        var watch = new ClusterObserver(cluster.Topology, cluster.Etcd, cluster.Hosts, TimeProvider.System);
        ClusterView view = await watch.ObserveAsync(cluster.Topology.Members, cancellationToken);
        if (view.Hosts.Count < cluster.Topology.Members.Count)
        {
            // A login may take longer than one look.
            view = await watch.ObserveAsync(cluster.Topology.Members, cancellationToken);
        }

        cluster.Pipeline.WriteObjects(
            await cluster.Context.StatusOfAsync(view, Member is null ? null : cluster.Members, cancellationToken));
    }
}
