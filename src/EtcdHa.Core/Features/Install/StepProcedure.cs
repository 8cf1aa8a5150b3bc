using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Runs one step of the kubeadm guide on the hosts of selected members. The step inspects and changes a host in a single pass, so the plan
/// lists every possible change. A host is locked only at its first change. Each host's result is reported as a detail of the operation.
/// </summary>
/// <param name="id">The id of the step's phase.</param>
/// <param name="description">What the step does, as one instruction without a period.</param>
internal abstract class StepProcedure(ClusterContext context, IReadOnlyList<EtcdMember> members, string id, string description)
    : Procedure(context)
{
    private readonly ConcurrentBag<EtcdMember> _disruptive = [];
    private readonly ConcurrentBag<EtcdMember> _startedOnData = [];

    /// <summary>A description of how the step may disrupt a running etcd; null if the step never disrupts etcd.</summary>
    protected abstract string? Disruption { get; }

    private QuorumGuard Guard => field ??= Context.With(Topology).NewQuorumGuard();

    public sealed override Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
    {
        // The cluster guard runs between the two plans, and may have found the ID of the cluster.
        Topology = Context.Guard?.Topology ?? Topology;
        Failure[] leftOut = [.. members.Select(TryCheck).OfType<Failure>()];
        EtcdMember[] ready = [.. members.Except(leftOut.Select(failure => failure.Member!))];
        return Task.FromResult(new ProcedurePlan($"{description}. Hosts that already match are not changed",
        [
            .. PhasesBefore(ready),
            new(id, description)
            {
                Pending = [.. ready.SelectMany(ChangesOn)],
                Apply = token => ApplyTogetherAsync(ready, token),
                Verify = ready.Length == 0 ? null : CompareDataAsync,
                ContinuesWithoutFailedHosts = true,
            },
            new("update-members", "Change the running members one at a time, the leader last")
            {
                Pending = Disruption is null ? [] : Change.On(ready, $"if etcd is running and the host differs, {Disruption}"),
                Apply = token => RollAsync([.. ready.Intersect(_disruptive)], token),
            },
        ])
        {
            LeftOut = leftOut,
            LocksOnDemand = true,
        });
    }

    protected abstract IEnumerable<EtcdPhaseChange> ChangesOn(EtcdMember member);

    /// <summary>Runs the step on one host.</summary>
    /// <returns>The host's result.</returns>
    protected abstract Task<object> ApplyAsync(
        HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken);

    /// <summary>Throws if the step cannot run for a member. Does not contact any host.</summary>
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

    // A member that was started on existing data can report healthy even if its data differs from its peers.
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
