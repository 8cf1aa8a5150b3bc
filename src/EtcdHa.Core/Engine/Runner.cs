using System.Collections.Concurrent;
using System.Globalization;

namespace EtcdHa.Core.Engine;

/// <summary>Runs a procedure: plan, check all preconditions, confirm, lock, plan and check again, then apply and verify one phase after
/// another. The first phase that fails ends the run. There is no resume code: a second run observes what the first one left.</summary>
internal sealed class Runner
{
    // After a failure, the error must not wait long for members that do not answer.
    private static readonly TimeSpan StateTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentQueue<Failure> _failures = [];
    private readonly ConcurrentQueue<Failure> _deferred = [];
    private readonly ConcurrentQueue<object> _details = [];
    private readonly ConcurrentDictionary<string, bool> _warnings = new(StringComparer.Ordinal);
    private readonly ClusterContext _context;
    private readonly DateTimeOffset _startedAt;
    private readonly long _start;

    private EtcdPhase[] _phases = [];
    private bool _hasChanged;

    private Runner(ClusterContext context)
    {
        (_startedAt, _start) = (context.Clock.GetUtcNow(), context.Clock.GetTimestamp());
        _context = context.With(context.Events with
        {
            HostFailed = (member, error) => _failures.Enqueue(new(error, member)),
            Failed = error => _failures.Enqueue(new(error)),
            Incomplete = error => _deferred.Enqueue(new(error)),
            Detail = _details.Enqueue,

            // Both observations find the same things to warn about.
            Warning = text =>
            {
                if (_warnings.TryAdd(text, true))
                {
                    context.Events.Warning(text);
                }
            },
        });
    }

    /// <param name="create">Creates the procedure, with a context whose events go to the runner.</param>
    /// <param name="confirm">Gets the text of the plan, unless there is nothing to change. False ends the run.</param>
    /// <returns>Null if the plan was not confirmed, as with -WhatIf.</returns>
    /// <exception cref="ProcedureFailedException">The run was refused, a phase failed, or a host was left out.</exception>
    public static async Task<EtcdOperation?> RunAsync(
        ClusterContext context, Func<ClusterContext, Procedure> create, Func<string, Task<bool>> confirm,
        CancellationToken cancellationToken)
    {
        var runner = new Runner(context);
        await using Procedure procedure = create(runner._context);
        if (await runner.RunAsync(procedure, confirm, cancellationToken) is not { } outcome)
        {
            return null;
        }

        EtcdOperation result = await runner.ResultAsync(procedure, outcome, cancellationToken);
        return runner._failures.TryPeek(out Failure? cause) ? throw new ProcedureFailedException(result, cause) : result;
    }

    private async Task<EtcdRunOutcome?> RunAsync(Procedure procedure, Func<string, Task<bool>> confirm, CancellationToken cancellationToken)
    {
        if (await PlanAsync(procedure, cancellationToken) is not { } shown)
        {
            return EtcdRunOutcome.Refused;
        }

        if (!shown.HasChanges)
        {
            _phases = [];
            return AddDeferredFailures(shown) ? EtcdRunOutcome.Refused : EtcdRunOutcome.Unchanged;
        }

        if (!await confirm(ProcedureText.Plan(shown, _context)))
        {
            return AddDeferredFailures(shown) ? EtcdRunOutcome.Refused : null;
        }

        // The hosts' journals record a failure unless the run reaches its end.
        _context.Run.HasFailed = true;
        using var journal = new RunJournal(_context.Run, _context.Clock);
        if (!await TryAsync(token => LockAsync(procedure, shown, journal, token), cancellationToken))
        {
            return EtcdRunOutcome.Refused;
        }

        EtcdRunOutcome outcome = EtcdRunOutcome.Stopped;
        try
        {
            outcome = await RunLockedAsync(procedure, shown, journal, cancellationToken);
        }
        finally
        {
            await TryAsync(_ => Task.Run(() => journal.End(outcome), CancellationToken.None), CancellationToken.None);
        }

        _context.Run.HasFailed = !_failures.IsEmpty;
        return outcome;
    }

    // Returns null if the observation or a precondition failed.
    private async Task<ProcedurePlan?> PlanAsync(Procedure procedure, CancellationToken cancellationToken)
    {
        _details.Clear();
        ProcedurePlan plan = null!;
        if (!await TryAsync(async token => plan = await procedure.PlanAsync(token), cancellationToken))
        {
            return null;
        }

        _phases =
        [
            .. plan.Phases.Select(phase => new EtcdPhase
            {
                Id = phase.Id, Description = phase.Description, Changes = phase.Pending, IsPointOfNoReturn = phase.IsPointOfNoReturn,
            }),
        ];
        foreach (PhaseStep precondition in plan.Phases.SelectMany(phase => phase.Preconditions).Distinct())
        {
            await TryAsync(precondition, cancellationToken);
        }

        return _failures.IsEmpty ? plan : null;
    }

    private Task LockAsync(Procedure procedure, ProcedurePlan plan, RunJournal journal, CancellationToken cancellationToken)
    {
        _context.BeginChanges();
        PhaseStep lockHosts = plan.Lock ?? (token => _context.NewQuorumGuard().LockAsync(_context.Topology.Members, token));
        return journal.BeginAsync(_context.StagingPath, procedure.WritesStagingFolder, lockHosts, cancellationToken);
    }

    private async Task<EtcdRunOutcome> RunLockedAsync(
        Procedure procedure, ProcedurePlan shown, RunJournal journal, CancellationToken cancellationToken)
    {
        // The confirmation may have been open for a long time, and another run may have ended just before the locks were taken.
        if (await PlanAsync(procedure, cancellationToken) is not { } plan)
        {
            return EtcdRunOutcome.Refused;
        }

        if (string.Join("; ", ChangesOf(plan).Except(ChangesOf(shown)).Select(c => c.Change)) is { Length: > 0 } unconfirmed)
        {
            _failures.Enqueue(new(new EtcdClusterException(EtcdError.PlanChanged, _context.Topology, unconfirmed)));
            return EtcdRunOutcome.Refused;
        }

        for (int i = 0; i < plan.Phases.Count && _failures.IsEmpty; i++)
        {
            await RunPhaseAsync(plan.Phases[i], i, journal, cancellationToken);
        }

        bool hasFailed = !_failures.IsEmpty;
        bool isIncomplete = AddDeferredFailures(plan);
        return (hasFailed || isIncomplete) && !_hasChanged ? EtcdRunOutcome.Refused
            : hasFailed ? EtcdRunOutcome.Failed
            : isIncomplete ? EtcdRunOutcome.Partial
            : _hasChanged ? EtcdRunOutcome.Completed
            : EtcdRunOutcome.Unchanged;
    }

    private async Task RunPhaseAsync(Phase phase, int index, RunJournal journal, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        (long start, int deferred) = (_context.Clock.GetTimestamp(), _deferred.Count);
        _context.Events.Progress(null, string.Create(CultureInfo.InvariantCulture, $"[{index + 1}/{_phases.Length}] {phase}"));
        bool isDone = await TryAsync(ApplyAsync, cancellationToken) && await TryAsync(phase.Verify, cancellationToken);
        if (!isDone)
        {
            await TryAsync(phase.OnFailure, cancellationToken);
        }

        isDone &= _deferred.Count == deferred;
        _phases[index] = _phases[index] with
        {
            Outcome = isDone ? EtcdPhaseOutcome.Completed : EtcdPhaseOutcome.Failed,
            Duration = _context.Clock.GetElapsedTime(start),
        };
        await TryAsync(_ => Task.Run(() => journal.PhaseEnded(index + 1, isDone), CancellationToken.None), CancellationToken.None);
        _context.Events.PhaseEnded(new(_phases[index], index + 1, _phases.Length));

        Task ApplyAsync(CancellationToken token)
        {
            journal.PhaseStarting(index + 1, phase);
            _hasChanged |= phase.Pending.Count > 0;
            return phase.Pending.Count > 0 ? phase.Apply!(token) : Task.CompletedTask;
        }
    }

    // Returns false if the step threw or reported a host. Only Ctrl+C passes through.
    private async Task<bool> TryAsync(PhaseStep? step, CancellationToken cancellationToken)
    {
        int before = _failures.Count;
        try
        {
            await (step?.Invoke(cancellationToken) ?? Task.CompletedTask);
        }
        catch (HostsFailedException) when (_failures.Count > before)
        {
            // Each host has been reported.
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            _failures.Enqueue(new(e is OperationCanceledException ? new TimeoutException(e.Message, e) : e));
        }

        return _failures.Count == before;
    }

    private bool AddDeferredFailures(ProcedurePlan plan)
    {
        List<Failure> deferred = [.. plan.LeftOut, .. _deferred];
        deferred.ForEach(_failures.Enqueue);
        return deferred.Count > 0;
    }

    private static IEnumerable<(string Phase, EtcdPhaseChange Change)> ChangesOf(ProcedurePlan plan)
        => plan.Phases.SelectMany(phase => phase.Pending, (phase, change) => (phase.Id, change));

    private async Task<EtcdOperation> ResultAsync(Procedure procedure, EtcdRunOutcome outcome, CancellationToken cancellationToken) => new()
    {
        RunId = _context.Run.Identity.RunId,
        Command = _context.Run.Identity.Command,
        Topology = procedure.Topology,
        StagingPath = _context.StagingPath,
        Outcome = outcome,
        Phases = _phases,
        Details = [.. _details],
        Errors = [.. _failures.Select(failure => failure.ToError()).Distinct()],
        Quorum = outcome == EtcdRunOutcome.Failed ? await TryObserveAsync(procedure.Topology, cancellationToken) : null,
        StartedAt = _startedAt,
        Duration = _context.Clock.GetElapsedTime(_start),
    };

    private async Task<EtcdQuorum?> TryObserveAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(StateTimeout);
        try
        {
            return (await _context.With(topology).ObserveAsync([], limit.Token)).Quorum;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            _context.Events.Verbose($"The state of the cluster could not be determined: {e.Message}");
            return null;
        }
    }
}
