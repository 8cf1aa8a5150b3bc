using EtcdHa.Async;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that work on all members' hosts in parallel over SSH. If the work fails on one host, the cmdlet writes a
/// non-terminating error and continues on the other hosts.
/// </summary>
public abstract class HostCommand : SshCommand
{
    /// <summary>The maximum number of hosts to process in parallel.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected abstract string Activity { get; }

    private protected override string TargetOf(MemberWork work) => $"{work.Member.Name} ({Targets.Resolve(work.Member, work.Topology)})";

    private protected sealed override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        ISshConnector connector = Connector(pipeline);
        int succeeded = 0;
        Dictionary<(EtcdTopology, string), Lazy<Task<ClusterWork?>>> guarded = members.GroupBy(w => (w.Topology, w.StagingPath))
            .ToDictionary(group => group.Key, group => new Lazy<Task<ClusterWork?>>(() => CheckGuardAsync([.. group])));
        await HostFanOut.RunAsync(
            pipeline,
            Activity,
            members,
            work => work.Member.Name,
            ThrottleLimit,
            async (work, output, token) =>
            {
                Prepare(work);
                ResolvedSshTarget target = Targets.Resolve(work.Member, work.Topology);
                foreach (string notice in target.Notices)
                {
                    output.Log.Verbose($"{work.Member}: {notice}");
                }

                output.Log.Verbose($"{work.Member}: {ConnectionMessage(target)}");
                if (await guarded[(work.Topology, work.StagingPath)].Value is not { } cluster)
                {
                    return;
                }

                cluster.Hosts.ThrowIfUnusable(work.Member);
                work = work with { Topology = cluster.Topology };
                HostRun? run = Effect is null ? null : new HostRun(ThisRun.On(work.Topology), output.Log);
                await using HostSession session = await HostSession.OpenAsync(
                    connector, target, run, token, output.Log);
                try
                {
                    await RunAsync(work, session, output, token);
                }
                catch
                {
                    run?.HasFailed = true;
                    throw;
                }

                await session.CleanUpInterruptedRunAsync(token);
                Interlocked.Increment(ref succeeded);
            },
            cancellationToken);
        pipeline.WriteObjects(CombinedResults());
        WriteFinalResult(pipeline, succeeded == members.Count);

        // Runs ClusterGuard's safety checks for one cluster, before the cmdlet starts its work on that cluster's hosts. Returns null if a
        // check fails, which means that the cmdlet must skip the cluster.
        async Task<ClusterWork?> CheckGuardAsync(MemberWork[] works)
        {
            await using var cluster = new ClusterWork(
                works[0].Topology, [.. works.Select(w => w.Member)], works[0].StagingPath, ThrottleLimit, Activity, pipeline, connector,
                Targets);
            bool hasPassed = false;
            await pipeline.AttemptAsync(cluster.Topology, async () =>
            {
                await GuardAsync(cluster, cancellationToken);
                hasPassed = true;
            });
            return hasPassed ? cluster : null;
        }
    }

    /// <summary>
    /// Runs on the thread pool before the cmdlet opens the SSH connection to a host. A cmdlet can override this method to prepare its work,
    /// or to reject the host by throwing an exception.
    /// </summary>
    private protected virtual void Prepare(MemberWork work)
    {
    }

    /// <summary>Processes one host. Runs on the thread pool.</summary>
    private protected abstract Task RunAsync(MemberWork work, HostSession session, HostOutput output, CancellationToken cancellationToken);

    /// <summary>Returns the objects that are made from the answers of all hosts.</summary>
    private protected virtual IEnumerable<object> CombinedResults() => [];
}
