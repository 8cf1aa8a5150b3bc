using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;

namespace EtcdHa.Commands;

/// <summary>Transfers the leadership of a running cluster to another member.</summary>
/// <remarks>
/// <para>Use this cmdlet to take load off a host before maintenance. You do not need to run this cmdlet before restarting a member, because
/// a restart transfers the leadership automatically.</para>
/// <para>The cmdlet refuses to make an unhealthy member or a learner the leader. The transfer finishes within 5 seconds. The cmdlet returns
/// the state of the cluster after the transfer.</para>
/// <para>See about_EtcdHa_HostMaintenance.</para>
/// </remarks>
/// <example>
/// <summary>Make infra1 the leader</summary>
/// <code>Move-EtcdLeader ./etcd.yaml -To infra1</code>
/// <para>Shows the cluster with its new leader.</para>
/// </example>
[Cmdlet(VerbsCommon.Move, "EtcdLeader", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdQuorum))]
public sealed class MoveEtcdLeaderCommand : ClusterCommand
{
    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The name of the new leader. The default is the member that is most up to date.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the most up-to-date member")]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string? To { get; set; }

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    /// <summary>Hidden together with -Member.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override string Activity => "Transferring the leadership";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override bool ChangesClusters => true;

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        var observer = new ClusterObserver(cluster.Topology, cluster.Etcd, cluster.Hosts, TimeProvider.System);
        ClusterView view = await observer.ObserveAsync([], cancellationToken);
        if (view.Quorum.Leader == To && To is not null)
        {
            cluster.Pipeline.WriteObject(view.Quorum with { StagingPath = cluster.StagingPath });
            return;
        }

        string leader = view.Quorum.Leader ?? cluster.Topology.ToString();
        string effect = $"Transfer the leadership to {To ?? "another member"}";
        if (await cluster.Pipeline.ShouldProcessAsync(leader, effect))
        {
            await LeaderMove.RunAsync(cluster.Etcd, view, [], To, cluster.Pipeline.WriteVerbose, cancellationToken);
            ClusterView after = await observer.ObserveAsync([], cancellationToken);
            cluster.Pipeline.WriteObject(after.Quorum with { StagingPath = cluster.StagingPath });
        }
    }
}
