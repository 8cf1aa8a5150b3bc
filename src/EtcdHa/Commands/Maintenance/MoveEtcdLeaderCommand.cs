using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;

namespace EtcdHa.Commands;

/// <summary>Has the leader of a running cluster hand its leadership to another member.</summary>
/// <remarks>
/// <para>Members that restart hand it over by themselves; this is for a host that is to be relieved first. A member that does not serve, or
/// is a learner, is refused. It is over within 5 seconds, and what it shows was seen afterwards.</para>
/// </remarks>
/// <example>
/// <summary>Let infra1 lead</summary>
/// <code>$topology | Move-EtcdLeader -To infra1</code>
/// <para>Shows the cluster with its new leader.</para>
/// </example>
[Cmdlet(VerbsCommon.Move, "EtcdLeader", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdQuorum))]
public sealed class MoveEtcdLeaderCommand : ClusterCommand
{
    /// <summary>Name of the member that is to lead. Default: the one that is most up to date.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the most up to date")]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public string? To { get; set; }

    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public override string[]? Member { get; set; }

    private protected override string Activity => "Moving the leadership";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members) => new(ClusterOperation.Operate, members);
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        var watch = new ClusterObserver(cluster.Topology, cluster.Etcd, cluster.Hosts, TimeProvider.System);
        ClusterView view = await watch.ObserveAsync([], cancellationToken);
        if (view.Quorum.Leader == To && To is not null)
        {
            cluster.Pipeline.WriteObject(view.Quorum with { StagingPath = cluster.StagingPath });
            return;
        }

        string leader = view.Quorum.Leader ?? cluster.Topology.ToString();
        string effect = $"Hand the leadership to {To ?? "another member"}";
        if (await cluster.Pipeline.ShouldProcessAsync(leader, effect))
        {
            await LeaderMove.RunAsync(cluster.Etcd, view, [], To, cluster.Pipeline.WriteVerbose, cancellationToken);
            ClusterView after = await watch.ObserveAsync([], cancellationToken);
            cluster.Pipeline.WriteObject(after.Quorum with { StagingPath = cluster.StagingPath });
        }
    }
}
