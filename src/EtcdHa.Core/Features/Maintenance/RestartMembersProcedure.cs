using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>
/// Restarts members one at a time. The quorum guard observes the cluster before each restart. This folder has the routine operations on a
/// running cluster: restart, stop and start, defragmentation, alarms and metrics.
/// </summary>
internal sealed class RestartMembersProcedure(ClusterContext context, IReadOnlyList<EtcdMember> members) : Procedure(context)
{
    public override bool WritesStagingFolder => false;

    public override async Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
    {
        await HealthAgreement.RequireRestartableAsync(Context.Etcd, Context.Guard?.Facts.View, members, cancellationToken);
        return new($"Restart members of {Topology}",
        [
            new("restart-members", "Restart one member at a time, the leader last, and wait until the cluster is healthy after each")
            {
                Pending = Change.On(members, "restart etcd"),
                Apply = token => Context.RollAsync(QuorumGuard, members, RestartAsync, token),
            },
        ]);
    }

    private async Task RestartAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        Context.Events.Progress(member, "Restarting");
        HostSession session = await Context.Hosts.OpenAsync(member, cancellationToken);
        EtcdMemberRestart restart = await MemberRestart.RunAsync(QuorumGuard, session, Topology, member, cancellationToken);
        Context.Events.Detail(restart with { StagingPath = Context.StagingPath });
    }
}
