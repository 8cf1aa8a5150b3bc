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
    private bool _hasBegun;

    private RunIdentity Identity => hostRun.Identity;

    /// <exception cref="EtcdLockException"><c>StagingLocked</c>, <c>HostLocked</c>: nothing was touched.</exception>
    public async Task BeginAsync(EtcdRun run, ClusterHosts hosts, CancellationToken cancellationToken)
    {
        if (run.Plan.IsEmpty)
        {
            return;
        }

        bool isNew = !Directory.Exists(run.StagingPath);
        _lock = StagingLock.Take(run.StagingPath);
        if (!_lock.IsExclusive)
        {
            hostRun.Log.Warning(
                $"The file system of {run.StagingPath} knows no locks: another run on this staging folder would not be noticed.");
        }

        try
        {
            await ClusterLock.AcquireAsync(hosts, [.. run.Plan.Hosts.Select(h => h.Member)], cancellationToken);
        }
        catch
        {
            Dispose();
            if (isNew)
            {
                StagingLock.RemoveFolder(run.StagingPath);
            }

            throw;
        }

        EtcdRunJournal? earlier = WorkstationJournal.Read(run.StagingPath).FirstOrDefault(r => r.RunId != Identity.RunId);
        _journal = WorkstationJournal.Open(run.StagingPath);
        if (earlier is { State: EtcdRunState.Interrupted or EtcdRunState.Running }
            && !WorkstationJournal.WasNoted(run.StagingPath, earlier.RunId))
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
        _hasBegun = true;
    }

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

    public void End(EtcdRun run)
    {
        if (_hasBegun)
        {
            _journal ??= WorkstationJournal.Open(run.StagingPath);
            _journal.Add(Line("end") with { Outcome = run.Outcome.ToString() });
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

    private JournalLine OfStep(string kind, EtcdPlanStep step) => Line(kind) with { Number = step.Number, Host = step.HostName };

    private JournalLine Line(string kind) => new() { Kind = kind, RunId = Identity.RunId, At = clock.GetUtcNow() };
}
