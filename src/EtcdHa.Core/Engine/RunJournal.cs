using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Locks the staging folder and all hosts of a run before anything is changed, and writes what is done into the staging folder's journal
/// before it is done. The hosts write journals of their own. A run that was interrupted is told of, whichever journal knows of it. A plan
/// that has nothing to do locks nothing and writes nothing.
/// </summary>
internal sealed class RunJournal(HostRun hostRun, TimeProvider clock) : IRunJournal, IDisposable
{
    private StagingLock? _lock;
    private WorkstationJournal? _journal;
    private string? _stagingPath;

    private RunIdentity Identity => hostRun.Identity;

    /// <exception cref="EtcdLockException"><c>StagingLocked</c>, <c>HostLocked</c>: nothing was touched.</exception>
    public Task BeginAsync(EtcdRun run, ClusterHosts hosts, CancellationToken cancellationToken) => run.Plan.IsEmpty
        ? Task.CompletedTask
        : BeginAsync(
            run.StagingPath, isRequired: true, token => ClusterLock.AcquireAsync(hosts, [.. run.Plan.Hosts.Select(h => h.Member)], token),
            cancellationToken);

    /// <summary>Locks the staging folder, then the hosts, and writes the start of the run.</summary>
    /// <param name="isRequired">False continues without lock and journal if the staging folder is missing or cannot be written.</param>
    /// <exception cref="EtcdLockException"><c>StagingLocked</c>, <c>HostLocked</c>: nothing was changed.</exception>
    public async Task BeginAsync(string stagingPath, bool isRequired, PhaseStep lockHosts, CancellationToken cancellationToken)
    {
        bool isNew = !Directory.Exists(stagingPath);
        try
        {
            _lock = isNew && !isRequired ? null : StagingLock.Take(stagingPath);
        }
        catch (EtcdStagingException e) when (!isRequired)
        {
            hostRun.Log.Warning($"This run is recorded only on the hosts, not in the staging folder. {e.Message}");
        }

        if (_lock is { IsExclusive: false })
        {
            hostRun.Log.Warning(
                $"The file system of {stagingPath} knows no locks: another run on this staging folder would not be noticed.");
        }

        try
        {
            await lockHosts(cancellationToken);
        }
        catch
        {
            Dispose();
            if (isNew && isRequired)
            {
                StagingLock.RemoveFolder(stagingPath);
            }

            throw;
        }

        if (_lock is not null)
        {
            WriteStart(stagingPath);
        }
    }

    /// <param name="number">The position of the phase in the plan, from 1.</param>
    public void PhaseStarting(int number, Phase phase)
        => _journal?.Add(Line("step") with { Number = number, Host = "cluster", Action = phase.ToString() });

    public void PhaseEnded(int number, bool isDone) => _journal?.Add(
        Line("done") with { Number = number, Outcome = $"{(isDone ? EtcdPlanStepOutcome.Done : EtcdPlanStepOutcome.Failed)}" },
        wait: false);

    public void StepStarting(EtcdPlanStep planStep)
        => _journal?.Add(OfStep("step", planStep) with { Action = $"{planStep.Action}: {planStep.Target}" });

    public void StepEnded(EtcdPlanStepResult result)
    {
        // What never began is not written: when a run is stopped there is little time. Nor is the disk waited for: a step whose end is lost
        // is looked at anew.
        if (result.Outcome != EtcdPlanStepOutcome.Skipped)
        {
            _journal?.Add(OfStep("done", result.Step) with { Outcome = result.Outcome.ToString() }, wait: false);
        }
    }

    public void End(EtcdRun run) => End(run.Outcome);

    public void End(EtcdRunOutcome outcome)
    {
        if (_stagingPath is not null)
        {
            _journal ??= WorkstationJournal.Open(_stagingPath);
            _journal.Add(Line("end") with { Outcome = outcome.ToString() });
        }

        Dispose();
    }

    /// <summary>Closes the journal and gives the folder's lock back; the hosts' locks go with their connections.</summary>
    public void Dispose()
    {
        _journal?.Dispose();
        _journal = null;
        _lock?.Dispose();
        _lock = null;
    }

    private void WriteStart(string stagingPath)
    {
        EtcdRunJournal? earlier = WorkstationJournal.Read(stagingPath).FirstOrDefault(r => r.RunId != Identity.RunId);
        _journal = WorkstationJournal.Open(stagingPath);
        if (earlier is { State: EtcdRunState.Interrupted or EtcdRunState.Running }
            && !WorkstationJournal.WasNoted(stagingPath, earlier.RunId))
        {
            hostRun.Log.Warning(RunText.Interrupted(earlier with { State = EtcdRunState.Interrupted }));
            _journal.Add(Line("noted") with { RunId = earlier.RunId });
        }

        _journal.Add(Line("run") with
        {
            Owner = Identity.Owner,
            ProcessId = Identity.ProcessId,
            Command = Identity.Command,
            Cluster = Identity.Cluster,
            Plan = Identity.PlanHash.Length == 0 ? null : Identity.PlanHash,
        });
        _stagingPath = stagingPath;
    }

    private JournalLine OfStep(string kind, EtcdPlanStep step) => Line(kind) with { Number = step.Number, Host = step.HostName };

    private JournalLine Line(string kind) => new() { Kind = kind, RunId = Identity.RunId, At = clock.GetUtcNow() };
}
