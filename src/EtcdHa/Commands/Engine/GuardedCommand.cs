using System.Collections.Concurrent;
using EtcdHa.Async;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>A step that may end or restart an etcd that runs. Hosts where it does not are worked on together; the others afterwards, one at
/// a time, the leader last, each only while the cluster can do without it.</summary>
public abstract class GuardedCommand : HostCommand
{
    private readonly ConcurrentQueue<MemberWork> _deferred = [];
    private readonly ConcurrentQueue<MemberWork> _started = [];

    /// <summary>Goes on also where the running cluster stops answering by it, after waiting for what can be waited for. Without it such a
    /// step is refused.</summary>
    [Parameter]
    public SwitchParameter AllowQuorumLoss { get; set; }

    /// <summary>Seconds the running cluster has to allow each restart, and to serve again after it.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    /// <summary>Works on one host, off the pipeline thread; a change that is refused by the watch is not made.</summary>
    private protected abstract Task RunAsync(
        MemberWork work, HostSession session, HostOutput output, IChangeHook watch, CancellationToken cancellationToken);

    private protected sealed override async Task RunAsync(
        MemberWork work, HostSession session, HostOutput output, CancellationToken cancellationToken)
    {
        try
        {
            var watch = new QuorumGuardHook(null, session, work.Target(session));
            await RunAsync(work, session, output, watch, cancellationToken);
            if (watch.HasStartedOnData)
            {
                _started.Enqueue(work);
            }
        }
        catch (DisruptionDeferredException)
        {
            _deferred.Enqueue(work);
        }
    }

    private protected sealed override async Task FinishAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        await CompareDataAsync(pipeline, cancellationToken);
        foreach (IGrouping<(EtcdTopology, string), MemberWork> group in _deferred.GroupBy(w => (w.Topology, w.StagingPath)))
        {
            (EtcdTopology topology, string staging) = group.Key;
            EtcdMember[] chosen = [.. topology.Members.Where(m => group.Any(w => w.Member == m))];
            await pipeline.AttemptAsync(topology, async () =>
            {
                await using var cluster = new ClusterWork(
                    topology, chosen, staging, ThrottleLimit, Activity, pipeline, Connector(pipeline), Targets);
                await GuardAsync(cluster, cancellationToken);
                await cluster.FinishAsync(RollAsync(cluster, cancellationToken));
            });
        }
    }

    // A member that was started on existing data may have other data than its peers, and still answer as healthy.
    private async Task CompareDataAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach (IGrouping<(EtcdTopology Topology, string Staging), MemberWork> group in _started.GroupBy(w => (w.Topology, w.StagingPath)))
        {
            EtcdMember[] members = [.. group.Select(w => w.Member)];
            await pipeline.AttemptAsync(group.Key.Topology, async () =>
            {
                await using var cluster = new ClusterWork(
                    group.Key.Topology, members, group.Key.Staging, ThrottleLimit, Activity, pipeline, Connector(pipeline), Targets);
                ClusterView view = await MemberStop.AwaitAsync(
                    cluster.Begin(ThisRun).NewQuorumGuard(), members, TimeSpan.FromSeconds(HealthTimeoutSec), TimeProvider.System,
                    cancellationToken);
                await DataComparison.CheckStartedAsync(cluster.Etcd, view, members, pipeline.WriteWarning, cancellationToken);
            });
        }
    }

    private async Task RollAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        var settings = new OperationSettings { HealthTimeout = TimeSpan.FromSeconds(HealthTimeoutSec), MayLoseQuorum = AllowQuorumLoss };
        ClusterContext context = cluster.Begin(ThisRun, settings);
        QuorumGuard quorumGuard = context.NewQuorumGuard();
        await context.RollAsync(quorumGuard, cluster.Members, async (member, token) =>
        {
            HostSession session = await cluster.Hosts.OpenAsync(member, token);
            var progress = new Told(text => cluster.Events.Progress(member, text));
            var output = new HostOutput(cluster.Pipeline, progress, cluster.Pipeline.WriteObject);
            var work = new MemberWork(cluster.Topology, member, cluster.StagingPath);
            await RunAsync(work, session, output, new QuorumGuardHook(quorumGuard, session, work.Target(session)), token);
        }, cancellationToken);
    }

    private sealed class Told(Action<string> told) : IProgress<string>
    {
        public void Report(string value) => told(value);
    }
}
