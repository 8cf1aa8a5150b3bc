using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// The base class of operations that run one installation step, such as configuring the kubelet, on the hosts of selected members. The
/// hosts are not inspected in advance, so the plan lists every change that the step might make. Each host is locked just before the step
/// first changes that host. The step's result for each host is added to <see cref="EtcdOperation.Details"/>.
/// </summary>
/// <param name="id">The ID under which the step appears in the plan.</param>
/// <param name="description">What the step does, as one imperative sentence without a period.</param>
internal abstract class StepProcedure(ClusterContext context, IReadOnlyList<EtcdMember> members, string id, string description)
    : Procedure(context)
{
    private readonly ConcurrentBag<EtcdMember> _disruptive = [];
    private readonly ConcurrentBag<EtcdMember> _startedOnData = [];

    /// <summary>
    /// A message for the user that describes how this installation step may restart or stop a running etcd. Null if the step never restarts
    /// or stops etcd.
    /// </summary>
    protected abstract string? Disruption { get; }

    private QuorumGuard Guard => field ??= Context.With(Topology).NewQuorumGuard();

    public sealed override Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
    {
        // If the safety checks (Context.Guard) have already run, use their copy of the topology, because they may have added the cluster ID
        // to it. On the first call of this method, the checks have not run yet.
        Topology = Context.Guard?.Topology ?? Topology;
        Failure[] leftOut = [.. members.Select(TryCheck).OfType<Failure>()];
        EtcdMember[] ready = [.. members.Except(leftOut.Select(failure => failure.Member!))];
        return Task.FromResult(new ProcedurePlan($"{description}. Hosts that are already up to date are not changed",
        [
            .. PhasesBefore(ready),
            new(id, description)
            {
                Pending = [.. ready.SelectMany(ChangesOn)],
                Apply = token => ApplyTogetherAsync(ready, token),
                Verify = ready.Length == 0 ? null : CompareDataAsync,
                ContinuesWithoutFailedHosts = true,
            },
            new("update-members", "Apply the changes to the running members one at a time, with the leader last")
            {
                Pending = Disruption is null ? [] : Change.On(ready, $"if etcd is running and the host needs changes, {Disruption}"),
                Apply = token => RollAsync([.. ready.Intersect(_disruptive)], token),
            },
        ])
        {
            LeftOut = leftOut,
            LocksOnDemand = true,
        });
    }

    protected abstract IEnumerable<EtcdPhaseChange> ChangesOn(EtcdMember member);

    /// <summary>
    /// Runs the installation step that the derived class implements, such as configuring the kubelet, on one member's host.
    /// </summary>
    /// <returns>An object that describes the outcome on that host.</returns>
    protected abstract Task<object> ApplyAsync(
        HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken);

    /// <summary>Throws if this installation step cannot run for a member. Does not contact any host.</summary>
    protected virtual void Check(EtcdMember member)
    {
    }

    protected virtual IEnumerable<Phase> PhasesBefore(IReadOnlyList<EtcdMember> ready) => [];

    private Failure? TryCheck(EtcdMember member)
    {
        try
        {
            Check(member);
            Context.Hosts.TargetOf(member);
            return null;
        }
        catch (EtcdHaException e)
        {
            return new(e, member);
        }
    }

    private async Task ApplyTogetherAsync(EtcdMember[] ready, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<EtcdMember, object> results = new();
        await Context.ForEachHostAsync(ready, async (member, token) =>
        {
            try
            {
                results[member] = await ApplyAsync(member, quorumGuard: null, token);
            }
            catch (DisruptionDeferredException)
            {
                _disruptive.Add(member);
            }
        }, cancellationToken);
        ready.Where(results.ContainsKey).Select(member => results[member]).ToList().ForEach(Context.Events.Detail);
    }

    private async Task RollAsync(EtcdMember[] disrupted, CancellationToken cancellationToken)
    {
        if (disrupted.Length == 0)
        {
            return;
        }

        string names = string.Join(", ", disrupted.AsEnumerable());
        if (!await Context.Events.ConfirmDisruption($"etcd is running on {names}. On one host at a time: {Disruption ?? "update files"}."))
        {
            Context.Events.Warning($"Skipped {names}, because the change was not confirmed.");
            return;
        }

        await Context.RollAsync(
            Guard, disrupted, async (member, token) => Context.Events.Detail(await ApplyAsync(member, Guard, token)), cancellationToken);
    }

    private async Task<object> ApplyAsync(EtcdMember member, QuorumGuard? quorumGuard, CancellationToken cancellationToken)
    {
        Context.Events.Progress(member, description);
        HostSession session = await Context.Hosts.OpenAsync(member, cancellationToken);
        var target = new MemberTarget(Topology, member, session.HostName, Context.StagingPath);
        var hook = new QuorumGuardHook(quorumGuard, session, target);
        var tools = new StepTools(Context.Log, hook) { KubeletTimeout = Context.Settings.KubeletTimeout };
        object result = await ApplyAsync(session, target, tools, cancellationToken);
        if (hook.HasStartedOnData)
        {
            _startedOnData.Add(member);
        }

        await session.CleanUpInterruptedRunAsync(cancellationToken);
        return result;
    }

    // Verifies that each member that was started with an existing data directory has the same data as the rest of the cluster. A health
    // check is not enough, because a member with different data can still report that it is healthy.
    private async Task CompareDataAsync(CancellationToken cancellationToken)
    {
        if (_startedOnData.ToArray() is { Length: > 0 } started)
        {
            ClusterView view =
                await MemberStop.WaitUntilHealthyAsync(Guard, started, Context.Settings.HealthTimeout, Context.Clock, cancellationToken);
            await DataComparison.CheckStartedAsync(Context.Etcd, view, started, Context.Events.Warning, cancellationToken);
        }
    }
}
