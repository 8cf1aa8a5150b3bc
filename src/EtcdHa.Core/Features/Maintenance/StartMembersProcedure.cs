using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Features.Maintenance;

/// <summary>Starts members that were stopped, and waits until they are healthy.</summary>
internal sealed class StartMembersProcedure(ClusterContext context, IReadOnlyList<EtcdMember> members) : Procedure<ClusterView>(context)
{
    public override bool WritesStagingFolder => false;

    protected override ProcedurePlan Plan(ClusterView state)
    {
        // The members that are most likely to fail come last, because the first failure skips all remaining members.
        ILookup<bool, EtcdMemberStatus> down = members.Select(m => MemberState.Determine(state, m, state.Find(m), ""))
            .Where(m => m.State is not (EtcdMemberState.Healthy or EtcdMemberState.CatchingUp))
            .OrderBy(m => m.State switch { EtcdMemberState.Stopped => 0, EtcdMemberState.Unknown => 2, _ => 1 })
            .ToLookup(m => m.State is EtcdMemberState.Stopped or EtcdMemberState.Down or EtcdMemberState.Unknown);
        EtcdMember[] startable = [.. down[true].Select(m => m.Member!)];
        return new($"Start members of {Topology}",
        [
            new("start-members", "Start the members, and wait until they are healthy and have the same data as the rest of the cluster")
            {
                Pending = Change.On(
                    startable, $"move the manifest back to {MemberItems.ManifestPath} if needed, and let the kubelet start etcd"),
                Apply = token => StartAsync(startable, state.Quorum.HasQuorum == true, token),
            },
        ])
        {
            LeftOut =
            [
                .. down[false].Select(m => new Failure(
                    new EtcdClusterException(EtcdError.MemberNotStartable, m.Member, m.Reason), m.Member)),
            ],
        };
    }

    protected override Task<ClusterView> ObserveAsync(CancellationToken cancellationToken)
        => Context.ObserveAsync(members, cancellationToken);

    private async Task StartAsync(EtcdMember[] startable, bool hadQuorum, CancellationToken cancellationToken)
    {
        // The kubelet may start a member meanwhile. The guard would then refuse to touch the member that has restored the quorum.
        await Context.RollAsync(
            QuorumGuard, startable,
            async (member, token) => await MemberStop.StartAsync(QuorumGuard, await Context.Hosts.OpenAsync(member, token), member, token),
            cancellationToken, leavesHealthy: !hadQuorum);
        ClusterView view =
            await MemberStop.WaitUntilHealthyAsync(
                QuorumGuard, startable, Context.Settings.HealthTimeout, Context.Clock, cancellationToken);
        await RequireHealthyAsync(view, startable, cancellationToken);

        // With a quorum, the quorum guard has already compared the data.
        if (!hadQuorum)
        {
            await DataComparison.CheckStartedAsync(Context.Etcd, view, startable, Context.Events.Warning, cancellationToken);
        }

        foreach (EtcdMemberStatus status in await Context.StatusOfAsync(view, startable, cancellationToken))
        {
            Context.Events.Detail(status);
        }
    }

    private async Task RequireHealthyAsync(ClusterView view, EtcdMember[] started, CancellationToken cancellationToken)
    {
        EtcdQuorumMember[] unhealthy = [.. started.Select(view.Find).OfType<EtcdQuorumMember>().Where(m => !ClusterView.IsHealthy(m))];
        if (unhealthy.Length == 0)
        {
            return;
        }

        string names = string.Join(", ", unhealthy.Select(m => m.Name));
        if (view.Quorum.HasQuorum != true)
        {
            Context.Events.Warning($"The manifest is in place on {names}, but the cluster has no quorum yet. "
                + "For the next step, run:" + CommandText.Status(Topology, Context.StagingPath));
            return;
        }

        string why = await new UnhealthyReasons(Context.Hosts).ExplainAsync(
            Topology, unhealthy.Select(m => m.Health).OfType<EtcdEndpointHealth>(), cancellationToken);
        CommandLine readLog = CommandText.Log(Topology, unhealthy.Select(m => m.Name));
        throw new EtcdTimeoutException(EtcdError.MemberRestartTimeout, names, Context.Settings.HealthTimeout.TotalSeconds, why, readLog);
    }
}
