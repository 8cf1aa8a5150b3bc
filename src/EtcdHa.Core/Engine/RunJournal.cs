using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Takes a command's locks, and records each phase in the staging folder's journal before it starts. It also warns if this journal or a
/// host's shows that an earlier command was interrupted.
/// </summary>
internal sealed class RunJournal(HostRun hostRun, TimeProvider clock) : IDisposable
{
    private StagingLock? _lock;
    private WorkstationJournal? _journal;
    private bool _hasWarned;

    private RunIdentity Identity => hostRun.Identity;

    /// <summary>Locks the staging folder, then the hosts, and then records the start of the command.</summary>
    /// <param name="isRequired">If false, the command runs without the lock and the journal of a missing or read-only staging
    /// folder.</param>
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
            Write(() => WriteStart(stagingPath));
        }
    }

    /// <param name="number">The phase's position in the plan, starting at 1.</param>
    public void PhaseStarting(int number, Phase phase)
        => Write(() => _journal?.Add(Line("step") with { Number = number, Host = "cluster", Action = phase.ToString() }));

    public void PhaseEnded(int number, bool isDone) => Write(() => _journal?.Add(
        Line("done") with { Number = number, Outcome = $"{(isDone ? EtcdPhaseOutcome.Completed : EtcdPhaseOutcome.Failed)}" },
        wait: false));

    public void TurnStarting(string host, string phase) => Write(() => _journal?.Add(Line("turn") with { Host = host, Action = phase }));

    public void TurnEnded(string host, EtcdPhaseOutcome outcome)
        => Write(() => _journal?.Add(Line("turn-done") with { Host = host, Outcome = $"{outcome}" }, wait: false));

    public void End(EtcdRunOutcome outcome)
    {
        Write(() => _journal?.Add(Line("end") with { Outcome = outcome.ToString() }));
        Dispose();
    }

    /// <summary>Releases the staging folder's lock. The hosts' locks are released when their connections close.</summary>
    public void Dispose()
    {
        Write(() => _journal?.Dispose());
        _journal = null;
        _lock?.Dispose();
        _lock = null;
    }

    // A command resumes from the state of the hosts, so a missing entry costs less than work that stops halfway.
    private void Write(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or EtcdStagingException)
        {
            if (!_hasWarned)
            {
                _hasWarned = true;
                hostRun.Log.Warning($"The staging folder's journal cannot be written. The command continues. {e.Message}");
            }
        }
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
