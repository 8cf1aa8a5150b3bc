using System.Collections.Concurrent;
using System.Globalization;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Runs a procedure: plan, check all preconditions, confirm, lock, plan and check again, then apply and verify one phase after another. The
/// first phase that fails ends the run. Resuming needs no special code: a second run plans from the state that the first run left.
/// </summary>
internal sealed class Runner
{
    // Limits the status query after a failure, so that unresponsive members do not delay the error message for long.
    private static readonly TimeSpan StateTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentQueue<Failure> _failures = [];
    private readonly ConcurrentQueue<object> _details = [];
    private readonly ConcurrentDictionary<string, bool> _warnings = new(StringComparer.Ordinal);
    private readonly ClusterContext _context;
    private readonly DateTimeOffset _startedAt;
    private readonly long _start;

    private EtcdPhase[] _phases = [];
    private Phase? _current;
    private bool _hasChanged;

    // The number of failures that stop the run.
    private int _stopping;

    private Runner(ClusterContext context)
    {
        (_startedAt, _start) = (context.Clock.GetUtcNow(), context.Clock.GetTimestamp());
        _context = context.With(context.Events with
        {
            HostFailed = (member, error) => Add(new(error, member), stops: _current?.ContinuesWithoutFailedHosts != true),
            Failed = error => Add(new(error), stops: true),
            Incomplete = error => Add(new(error), stops: false),
            Detail = context.Events.Detail + _details.Enqueue,

            // The cluster is observed twice, so suppress duplicate warnings.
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
    /// <param name="confirm">Receives the text of the plan, unless there is nothing to change. Returns false to end the run.</param>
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
        return runner._failures.IsEmpty ? result : throw new ProcedureFailedException(result, [.. runner._failures]);
    }

    private async Task<EtcdRunOutcome?> RunAsync(Procedure procedure, Func<string, Task<bool>> confirm, CancellationToken cancellationToken)
    {
        if (await PlanAsync(procedure, cancellationToken) is not { } shown)
        {
            return EtcdRunOutcome.Refused;
        }

        if (!shown.HasChanges)
        {
            await RunPhasesAsync(shown.AlwaysVerified, null, cancellationToken);
            bool hasFailed = !_failures.IsEmpty;
            return AddLeftOut(shown) ? EtcdRunOutcome.Refused : hasFailed ? EtcdRunOutcome.Failed : EtcdRunOutcome.Unchanged;
        }

        if (!await confirm(ProcedureText.Plan(shown, _context)))
        {
            return AddLeftOut(shown) ? EtcdRunOutcome.Refused : null;
        }

        // The hosts' journals record a failure unless the run reaches its end.
        _context.Run.HasFailed = true;
        using var journal = new RunJournal(_context.Run, _context.Clock);
        if (!await TryAsync(token => LockAsync(procedure, shown, journal, token), cancellationToken))
        {
            AddLeftOut(shown);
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

        _phases = Describe(plan.Phases);
        foreach (PhaseStep precondition in plan.Phases.SelectMany(phase => phase.Preconditions).Distinct())
        {
            await TryAsync(precondition, cancellationToken);
        }

        if (_failures.IsEmpty)
        {
            return plan;
        }

        AddLeftOut(plan);
        return null;
    }

    private Task LockAsync(Procedure procedure, ProcedurePlan plan, RunJournal journal, CancellationToken cancellationToken)
    {
        _context.BeginChanges();
        PhaseStep lockHosts = plan.Lock ?? (token => _context.NewQuorumGuard().LockAsync(_context.Topology.Members, token));
        return plan.LocksOnDemand
            ? Task.CompletedTask
            : journal.BeginAsync(_context.StagingPath, procedure.WritesStagingFolder, lockHosts, cancellationToken);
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
            Add(new(new EtcdClusterException(EtcdError.PlanChanged, _context.Topology, unconfirmed)), stops: true);
            AddLeftOut(plan);
            return EtcdRunOutcome.Refused;
        }

        await RunPhasesAsync(plan.Phases, journal, cancellationToken);
        AddLeftOut(plan);
        return _failures.IsEmpty ? (_hasChanged ? EtcdRunOutcome.Completed : EtcdRunOutcome.Unchanged)
            : !_hasChanged ? EtcdRunOutcome.Refused
            : _stopping > 0 ? EtcdRunOutcome.Failed
            : EtcdRunOutcome.Partial;
    }

    private async Task RunPhasesAsync(IReadOnlyList<Phase> phases, RunJournal? journal, CancellationToken cancellationToken)
    {
        _phases = Describe(phases);
        for (int i = 0; i < phases.Count && _stopping == 0; i++)
        {
            await RunPhaseAsync(_current = phases[i], i, journal, cancellationToken);
        }
    }

    private async Task RunPhaseAsync(Phase phase, int index, RunJournal? journal, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        (long start, int failures) = (_context.Clock.GetTimestamp(), _failures.Count);
        _context.Events.Progress(null, string.Create(CultureInfo.InvariantCulture, $"[{index + 1}/{_phases.Length}] {phase}"));
        if (!await TryAsync(ApplyAsync, cancellationToken) || !await TryAsync(phase.Verify, cancellationToken))
        {
            await TryAsync(phase.OnFailure, cancellationToken);
        }

        bool isDone = _failures.Count == failures;
        _phases[index] = _phases[index] with
        {
            Outcome = isDone ? EtcdPhaseOutcome.Completed : EtcdPhaseOutcome.Failed,
            Duration = _context.Clock.GetElapsedTime(start),
        };
        await TryAsync(_ => Task.Run(() => journal?.PhaseEnded(index + 1, isDone), CancellationToken.None), CancellationToken.None);
        _context.Events.PhaseEnded(new(_phases[index], index + 1, _phases.Length));

        Task ApplyAsync(CancellationToken token)
        {
            journal?.PhaseStarting(index + 1, phase);
            _hasChanged |= phase.Pending.Count > 0;
            return phase.Pending.Count > 0 ? phase.Apply!(token) : Task.CompletedTask;
        }
    }

    // Returns false if the step had a failure that ends the run. Exceptions propagate only after Ctrl+C.
    private async Task<bool> TryAsync(PhaseStep? step, CancellationToken cancellationToken)
    {
        int before = _stopping;
        try
        {
            await (step?.Invoke(cancellationToken) ?? Task.CompletedTask);
        }
        catch (HostsFailedException) when (!_failures.IsEmpty)
        {
            // Each failed host has already been reported.
            Interlocked.Increment(ref _stopping);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            Add(new(e is OperationCanceledException ? new TimeoutException(e.Message, e) : e), stops: true);
        }

        return _stopping == before;
    }

    private void Add(Failure failure, bool stops)
    {
        _failures.Enqueue(failure);
        Interlocked.Add(ref _stopping, stops ? 1 : 0);
    }

    private bool AddLeftOut(ProcedurePlan plan)
    {
        plan.LeftOut.ToList().ForEach(_failures.Enqueue);
        return plan.LeftOut.Count > 0;
    }

    private static EtcdPhase[] Describe(IReadOnlyList<Phase> phases) =>
    [
        .. phases.Select(phase => new EtcdPhase
        {
            Id = phase.Id, Description = phase.Description, Changes = phase.Pending, IsPointOfNoReturn = phase.IsPointOfNoReturn,
        }),
    ];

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
        Details = procedure.FinalDetail(outcome) is { } last ? [.. _details, last] : [.. _details],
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
