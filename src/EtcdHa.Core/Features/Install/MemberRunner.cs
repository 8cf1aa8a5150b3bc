using System.Collections.Concurrent;
using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Install;

/// <summary>Takes a plan's steps on the members' hosts, by the code of the single steps' cmdlets, and through the quorum guard.</summary>
internal sealed class MemberRunner(
    ClusterContext context, PlanRequest request, QuorumGuard quorumGuard, RunRecorder recorder, HostFailures failures)
{
    /// <inheritdoc cref="PlanRunner.AwaitsHealth"/>
    public bool AwaitsHealth { get; init; }

    /// <param name="now">The plan as it would be now.</param>
    /// <param name="facts">What it was made of, behind the hosts' locks.</param>
    /// <param name="cancellationToken">Stops before the next batch of a host.</param>
    public async Task RunAsync(EtcdPlan now, IReadOnlyList<MemberFacts> facts, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdMember> disturbed = await TogetherAsync(now, facts, cancellationToken);

        // A host that failed may have its member down: no other one must be touched.
        if (failures.Count > 0)
        {
            foreach (EtcdMember member in disturbed)
            {
                Skip(member);
            }
        }
        else if (disturbed.Count > 0)
        {
            await quorumGuard.RollAsync(
                disturbed, (member, token) => PhasesAsync(member, InstallProcedure.OnHosts, isAlone: true, known: null, token), Abandon,
                (member, _) => Skip(member), cancellationToken);
        }

        await context.With(failures.Events).ForEachHostAsync(
            request.Members.Where(m => !failures.Has(m)),
            async (member, token) => await (await context.Hosts.OpenAsync(member, token)).EndEarlierRunAsync(token),
            cancellationToken);
    }

    // Hosts without an etcd that could be disturbed: together, and together once more to start, as a new cluster needs a majority.
    // Returns the members that are to be done alone.
    private async Task<IReadOnlyList<EtcdMember>> TogetherAsync(
        EtcdPlan now, IReadOnlyList<MemberFacts> facts, CancellationToken cancellationToken)
    {
        var alone = new ConcurrentDictionary<string, bool>(
            request.Members.Where(m => recorder.OpenAt(m).Any(s => s.IsDisruptive)).Select(m => KeyValuePair.Create(m.Name, true)));
        bool isNew = alone.IsEmpty && !now.Hosts.Any(h => h.IsEtcdRunning);
        foreach (IGrouping<bool, HostPhase> phases in InstallProcedure.OnHosts.GroupBy(p => p.StartsEtcd))
        {
            int all = request.Topology.Members.Count;
            int ready = all - failures.Count;
            if (phases.Key && isNew && ready < now.Quorum && request.Members.Count > 1)
            {
                string reason = string.Create(
                    CultureInfo.InvariantCulture, $"not started: {ready} of {all} members are ready, and a new cluster needs {now.Quorum}");
                recorder.GiveUp(recorder.Open.Where(s => phases.Any(p => p.Part == s.Phase)), reason);
                break;
            }

            await ParallelHosts.ForEachHostAsync(
                request.Members.Where(m => !failures.Has(m) && !alone.ContainsKey(m.Name)),
                context.Settings.ThrottleLimit,
                failures.Events with { HostFailed = Abandon },
                async (member, token) =>
                {
                    try
                    {
                        // Whatever starts an etcd is decided on a look of its own.
                        MemberFacts? known = phases.Key ? null : facts.First(l => l.Member.Name == member.Name);
                        await PhasesAsync(member, phases, isAlone: false, known, token);
                    }
                    catch (DisruptionDeferredException)
                    {
                        alone[member.Name] = true;
                    }
                },
                cancellationToken);
        }

        return [.. request.Members.Where(m => alone.ContainsKey(m.Name) && !failures.Has(m))];
    }

    // On a host without an etcd the next phase begins as soon as the one before only waits.
    private async Task PhasesAsync(
        EtcdMember member, IEnumerable<HostPhase> phases, bool isAlone, MemberFacts? known, CancellationToken cancellationToken)
    {
        List<Task> begun = [];
        foreach (HostPhase phase in phases.Where(p => recorder.OpenAt(member).Any(s => s.Phase == p.Part)))
        {
            TaskCompletionSource waits = new(TaskCreationOptions.RunContinuationsAsynchronously);

            // What may surprise was told with the plan.
            StepTools tools = new(new OperationLog(failures.Events.Verbose, _ => { }))
            {
                KubeletTimeout = context.Settings.KubeletTimeout,
                EtcdVerifiesKubelet = AwaitsHealth && known is { Etcd.MayRun: false },
                OnlyWaits = known is { Etcd.IsNone: true } ? waits.SetResult : null,
                Now = context.Clock.GetUtcNow(),
                Known = known?.Answer,
            };
            begun.Add(PhaseAsync(member, phase, isAlone, tools, cancellationToken));
            known = null;
            if (await Task.WhenAny(begun[^1], waits.Task) is { IsCompletedSuccessfully: false })
            {
                break;
            }
        }

        await Task.WhenAll(begun);
    }

    // A running etcd may be disturbed only while no other member is worked on.
    private async Task PhaseAsync(EtcdMember member, HostPhase phase, bool isAlone, StepTools tools, CancellationToken cancellationToken)
    {
        EtcdPlanStep[] steps = [.. recorder.OpenAt(member).Where(s => s.Phase == phase.Part)];
        failures.Events.Progress(member, phase.Doing);
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        MemberTarget target = request.Target(member, session);
        var watch = new QuorumGuardHook(isAlone ? quorumGuard : null, session, target, new PlanStepHook(steps, session.HostName, recorder));
        await phase.ApplyAsync(session, target, tools with { Hook = watch }, cancellationToken);

        // The answer to a batch that was applied may have been lost: then the next look found it as wanted.
        foreach (EtcdPlanStep step in recorder.Open.Intersect(steps))
        {
            recorder.Done(step, step.After.Sha256);
        }
    }

    private void Skip(EtcdMember member) => recorder.GiveUp(recorder.OpenAt(member), $"not disturbed: {failures}");

    // Whatever of a failed host's steps is left is given up.
    private void Abandon(EtcdMember member, Exception error)
    {
        failures.Events.HostFailed(member, error);
        recorder.GiveUp(recorder.OpenAt(member), error.Message, error);
    }
}
