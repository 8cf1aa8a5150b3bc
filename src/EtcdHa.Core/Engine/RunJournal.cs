using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Locks the staging folder and the hosts before a command makes its first change. Before each stage of the command starts, this class
/// records the stage in the staging folder's journal. It also warns if that journal, or the journal on a host, shows that an earlier
/// command was interrupted.
/// </summary>
internal sealed class RunJournal(HostRun hostRun, TimeProvider clock) : IDisposable
{
    private StagingLock? _lock;
    private WorkstationJournal? _journal;

    private RunIdentity Identity => hostRun.Identity;

    /// <summary>Locks the staging folder and then the hosts. Afterwards, records in the journal that the command has started.</summary>
    /// <param name="isRequired">Whether the command needs the staging folder. If false, a missing or read-only staging folder is not an
    /// error. The command then runs without locking that folder and without writing a journal there.</param>
    /// <exception cref="EtcdLockException"><c>StagingLocked</c>, <c>HostLocked</c>: nothing was changed.</exception>
    public async Task BeginAsync(string stagingPath, bool isRequired, PhaseAction lockHosts, CancellationToken cancellationToken)
    {
        bool isNew = !Directory.Exists(stagingPath);
        try
        {
            _lock = isNew && !isRequired ? null : StagingLock.Take(stagingPath);
        }
        catch (EtcdStagingException e) when (!isRequired)
        {
            hostRun.Log.Warning($"This command is recorded only in the hosts' journals, not in the staging folder. {e.Message}");
        }

        if (_lock is { IsExclusive: false })
        {
            hostRun.Log.Warning(
                $"The file system of {stagingPath} does not support file locks. "
                + "EtcdHa cannot detect other commands that use this staging folder at the same time.");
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

    /// <summary>Records in the staging folder's journal that one part of the plan is starting.</summary>
    /// <param name="number">The position of that part in the plan. The first part has the number 1.</param>
    public void PhaseStarting(int number, Phase phase)
        => _journal?.Add(Line("step") with { Number = number, Host = "cluster", Action = phase.ToString() });

    public void PhaseEnded(int number, bool isDone) => _journal?.Add(
        Line("done") with { Number = number, Outcome = $"{(isDone ? EtcdPhaseOutcome.Completed : EtcdPhaseOutcome.Failed)}" },
        wait: false);

    public void End(EtcdRunOutcome outcome)
    {
        _journal?.Add(Line("end") with { Outcome = outcome.ToString() });
        Dispose();
    }

    /// <summary>
    /// Closes the journal and releases the staging folder's lock. The hosts' locks are released when their connections close.
    /// </summary>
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
            && !WorkstationJournal.WasInterruptionReported(stagingPath, earlier.RunId))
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
        });
    }

    private JournalLine Line(string kind) => new() { Kind = kind, RunId = Identity.RunId, At = clock.GetUtcNow() };
}
