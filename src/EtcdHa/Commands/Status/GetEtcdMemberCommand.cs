using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Commands;

/// <summary>Lists the members of a running cluster with their state and the cmdlet that fixes any problem.</summary>
/// <remarks>
/// <para>The cmdlet combines etcd's member list with information from the hosts. It distinguishes members that never started, fail at every
/// start, or are learners that wait for promotion. It also distinguishes members that are down from members that lost their data, and
/// reports members that are only in the cluster or only in the topology.</para>
/// <para>Use Format-List * to see the IDs, the peer URLs, the container, and the owner of the data on the host. The cmdlet changes
/// nothing.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <example>
/// <summary>List the members and their state</summary>
/// <code>$topology | Get-EtcdMember</code>
/// <para>Returns one row for each member.</para>
/// </example>
/// <example>
/// <summary>Repair a member that has lost its data</summary>
/// <code>$topology | Get-EtcdMember | Where-Object State -EQ DataLost | Repair-EtcdMember</code>
/// <para>Prompts for confirmation before the repair.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdMember")]
[OutputType(typeof(EtcdMemberStatus))]
public sealed class GetEtcdMemberCommand : ClusterCommand
{
    private protected override string Activity => "Inspecting the members";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        var observer = new ClusterObserver(cluster.Topology, cluster.Etcd, cluster.Hosts, TimeProvider.System);
        ClusterView view = await observer.ObserveAsync(cluster.Topology.Members, cancellationToken);
        if (view.Hosts.Count < cluster.Topology.Members.Count)
        {
            // Query the cluster a second time, because some hosts did not respond to the first query. Their SSH login may still have been
            // in progress when the first query stopped waiting.
            view = await observer.ObserveAsync(cluster.Topology.Members, cancellationToken);
        }

        cluster.Pipeline.WriteObjects(
            await cluster.Context.StatusOfAsync(view, Member is null ? null : cluster.Members, cancellationToken));
    }
}
