using System.Collections.Concurrent;
using System.Globalization;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Runs a <see cref="Procedure"/>: plans, checks the preconditions, asks for confirmation, locks, plans and checks again, and then runs the
/// phases until the first failure. A second run resumes, because every plan starts from the cluster's current state. The rest of this
/// folder is what all procedures share: the context, the cluster guard, the facts reader and the journal.
/// </summary>
internal sealed class Runner
{
    // Limits how long unresponsive members can delay the error message, which includes the cluster's state.
    private static readonly TimeSpan StateTimeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentQueue<Failure> _failures = [];
    private readonly ConcurrentQueue<object> _details = [];
    private readonly ConcurrentQueue<Message> _warnings = [];
    private readonly ConcurrentDictionary<string, bool> _warningsByHost = [];
    private readonly ClusterContext _context;

    private EtcdPhase[] _phases = [];
    private Phase? _current;
    private RunJournal? _journal;
    private bool _hasChanged;

    // The number of failures so far that are severe enough to stop the procedure.
    private int _stopping;

    private Runner(ClusterContext context)
    {
        _context = context.With(context.Events with
        {
            HostFailed = (member, error) => Add(new(error, member), stops: _current?.ContinuesWithoutFailedHosts != true),
            Failed = error => Add(new(error), stops: true),
            Incomplete = error => Add(new(error), stops: false),
            Detail = context.Events.Detail + _details.Enqueue,
            InTurn = RunTurnAsync,

            // Show each warning once, because the inspections before and after the lock can produce the same one. A plan names
            // all hosts in one warning, which each host's step then repeats.
            Warning = text =>
            {
                string[] unseen = [.. SameCause.Split($"{text}").Where(part => _warningsByHost.TryAdd(part, true))];
                if (unseen.Length > 0)
                {
                    _warnings.Enqueue(text);
                    context.Events.Warning(text);
                }
            },
        });
    }

    /// <param name="create">Creates the procedure from a context that reports its events to this runner.</param>
    /// <param name="confirm">Returns false to cancel. It is not called if there is nothing to change.</param>
    /// <returns>Null if the plan was not confirmed, as with -WhatIf.</returns>
    /// <exception cref="ProcedureFailedException">A precondition or a phase failed, or a host was skipped.</exception>
    public static async Task<EtcdOperation?> RunAsync(
        ClusterContext context, Func<ClusterContext, Procedure> create, Func<PlanPrompt, Task<bool>> confirm,
        CancellationToken cancellationToken)
    {
        var runner = new Runner(context);
        await using Procedure procedure = create(runner._context);
        if (await runner.RunAsync(procedure, confirm, cancellationToken) is not { } outcome)
        {
            return null;
        }

        EtcdOperation result = await runner.ResultAsync(procedure, outcome, cancellationToken);
        if (!runner._failures.IsEmpty)
        {
            throw new ProcedureFailedException(result, [.. runner._failures]);
        }

        if (procedure.Afterword is { } afterword)
        {
            context.Events.Notice(afterword());
        }

        return result;
    }

    private async Task<EtcdRunOutcome?> RunAsync(
        Procedure procedure, Func<PlanPrompt, Task<bool>> confirm, CancellationToken cancellationToken)
    {
        if (await PlanAsync(procedure, cancellationToken) is not { } shown)
        {
            return EtcdRunOutcome.Refused;
        }

        if (!shown.HasChanges)
        {
            await RunPhasesAsync(shown.AlwaysVerified, cancellationToken);
            bool hasFailed = !_failures.IsEmpty;
            if (AddLeftOut(shown))
            {
                return EtcdRunOutcome.Refused;
            }

            return hasFailed ? EtcdRunOutcome.Failed : EtcdRunOutcome.Unchanged;
        }

        // -WhatIf still shows the plan after a failed preflight.
        if (!await TryAsync(shown.Preflight, cancellationToken) && !_context.Settings.IsDryRun)
        {
            AddLeftOut(shown);
            return EtcdRunOutcome.Refused;
        }

        PlanPrompt prompt = PlanPrompt.Of(shown, _context, [.. _warnings]);
        if (!await _context.Run.Timer.AskAsync(() => confirm(prompt)))
        {
            return AddLeftOut(shown) || _stopping > 0 ? EtcdRunOutcome.Refused : null;
        }

        // Assume a failure until the operation completes, so that the hosts' journals record one if the command exits early.
        _context.Run.HasFailed = true;
        _context.Run.Stopping = cancellationToken;
        using var journal = new RunJournal(_context.Run, _context.Clock);
        _journal = journal;
        if (!await TryAsync(token => LockAsync(procedure, shown, journal, token), cancellationToken))
        {
            AddLeftOut(shown);
            return EtcdRunOutcome.Refused;
        }

        EtcdRunOutcome outcome = EtcdRunOutcome.Stopped;
        try
        {
            outcome = await RunLockedAsync(procedure, shown, cancellationToken);
        }
        finally
        {
            await TryAsync(_ => Task.Run(() => journal.End(outcome), CancellationToken.None), CancellationToken.None);
        }

        _context.Run.HasFailed = !_failures.IsEmpty;
        return outcome;
    }

    // Returns null if the inspection or a precondition fails.
    private async Task<ProcedurePlan?> PlanAsync(Procedure procedure, CancellationToken cancellationToken)
    {
        _details.Clear();
        _context.Events.Progress(null, "Inspecting the cluster");
        ProcedurePlan? plan = null;
        if (!await TryAsync(CreateAsync, cancellationToken) || plan is null)
        {
            return null;
        }

        _phases = Describe(plan.Phases);
        foreach (PhaseAction precondition in plan.Phases.SelectMany(phase => phase.Preconditions).Distinct())
        {
            await TryAsync(precondition, cancellationToken);
        }

        if (_failures.IsEmpty)
        {
            return plan;
        }

        AddLeftOut(plan);
        return null;

        async Task CreateAsync(CancellationToken token)
        {
            if (procedure.UsesGeneratedFiles)
            {
                StagedEdit.Refuse(_context.Topology, _context.StagingPath);
            }

            if (_context.Guard is { } guard)
            {
                await guard.RequireAllowedAsync(_context.Settings.MayLoseQuorum, token);
            }

            plan = await procedure.PlanAsync(token);
        }
    }

    private async Task LockAsync(Procedure procedure, ProcedurePlan plan, RunJournal journal, CancellationToken cancellationToken)
    {
        _context.BeginChanges();
        if (!plan.LocksOnDemand)
        {
            PhaseAction lockHosts = plan.Lock ?? (token => _context.NewQuorumGuard().LockAsync(_context.Topology.Members, token));
            await journal.BeginAsync(_context.StagingPath, procedure.WritesStagingFolder, lockHosts, cancellationToken);
        }
        else if (_context.Guard is { } guard)
        {
            await guard.LockedAsync(cancellationToken);
        }
    }

    private async Task<EtcdRunOutcome> RunLockedAsync(Procedure procedure, ProcedurePlan shown, CancellationToken cancellationToken)
    {
        // Plan again, because another command may have changed the cluster before the locks were taken.
        ProcedurePlan? plan = shown.LocksOnDemand ? shown : await PlanAsync(procedure, cancellationToken);
        if (plan is null)
        {
            return EtcdRunOutcome.Refused;
        }

        string unconfirmed = string.Join("; ", ChangesOf(plan).Except(ChangesOf(shown)).Select(c => c.Change));
        if (unconfirmed.Length > 0)
        {
            Add(new(new EtcdClusterException(EtcdError.PlanChanged, _context.Topology, unconfirmed)), stops: true);
            AddLeftOut(plan);
            return EtcdRunOutcome.Refused;
        }

        // The UID must be on the hosts before the cluster ID or the CA changes, and on new hosts once they have joined.
        if (_context.Guard?.LacksRecords == true)
        {
            await ClusterRecorder.UpdateAsync(_context, cancellationToken);
        }

        bool isFinished = false;
        try
        {
            await RunPhasesAsync(plan.Phases, cancellationToken);
            isFinished = _stopping == 0;
        }
        finally
        {
            if (!isFinished)
            {
                await TryAsync(plan.OnAbort, CancellationToken.None);
            }
        }

        if (_stopping == 0 && _context.Guard?.Request.InstallsMembers == true)
        {
            await ClusterRecorder.UpdateAsync(_context.With(procedure.Topology), cancellationToken);
        }

        if (_failures.IsEmpty && _context.Guard?.Request.Operation == ClusterOperation.Install)
        {
            await ClusterRecorder.RecordSettingsAsync(_context.With(procedure.Topology), cancellationToken);
        }

        AddLeftOut(plan);
        if (_failures.IsEmpty)
        {
            return _hasChanged ? EtcdRunOutcome.Completed : EtcdRunOutcome.Unchanged;
        }

        if (!_hasChanged)
        {
            return EtcdRunOutcome.Refused;
        }

        return _stopping > 0 ? EtcdRunOutcome.Failed : EtcdRunOutcome.Partial;
    }

    private async Task RunPhasesAsync(IReadOnlyList<Phase> phases, CancellationToken cancellationToken)
    {
        _phases = Describe(phases);
        int count = phases.Count(phase => phase.IsShown);
        int number = 0;
        for (int i = 0; i < phases.Count && _stopping == 0; i++)
        {
            _current = phases[i];
            await RunPhaseAsync(phases[i], i, cancellationToken);
            if (phases[i].IsShown)
            {
                number++;
                _context.Events.PhaseEnded(new(_phases[i], number, count));
            }
            else if (!_phases[i].WasIdle)
            {
                _context.Events.PhaseEnded(new(_phases[i], Number: null, count));
            }
        }
    }

    private async Task RunPhaseAsync(Phase phase, int index, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        long start = _context.Clock.GetTimestamp();
        int failures = _failures.Count;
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
            WasIdle = isDone && phase.WasIdle(),
            IsPointOfNoReturn = phase.IsPointOfNoReturn && !phase.IsStillReversible(),
        };
        await TryAsync(_ => Task.Run(() => _journal?.PhaseEnded(index + 1, isDone), CancellationToken.None), CancellationToken.None);

        async Task ApplyAsync(CancellationToken token)
        {
            _journal?.PhaseStarting(index + 1, phase);
            if (phase.Pending.Count > 0)
            {
                _hasChanged = true;
                _context.Events.Changing(phase.Description);
                await phase.Apply!(token);
            }
        }
    }

    // After Ctrl+C, the turn stays unfinished in the journal, like its phase.
    private async Task RunTurnAsync(string host, Func<Task> work)
    {
        string phase = _current!.Id;
        long start = _context.Clock.GetTimestamp();
        _journal?.TurnStarting(host, phase);
        try
        {
            await work();
        }
        catch when (!_context.Run.Stopping.IsCancellationRequested)
        {
            End(EtcdPhaseOutcome.Failed);
            throw;
        }

        End(EtcdPhaseOutcome.Completed);

        void End(EtcdPhaseOutcome outcome)
        {
            _journal?.TurnEnded(host, outcome);
            TimeSpan took = _context.Clock.GetElapsedTime(start);
            _context.Events.Notice(ProcedureText.Turn(_context.Clock.GetUtcNow(), host, phase, outcome, took));
        }
    }

    // Records errors instead of throwing them, except after Ctrl+C. Returns false if the operation must stop.
    private async Task<bool> TryAsync(PhaseAction? step, CancellationToken cancellationToken)
    {
        int before = _stopping;
        try
        {
            if (step is not null)
            {
                await step(cancellationToken);
            }
        }
        catch (HostsFailedException) when (!_failures.IsEmpty)
        {
            // The hosts' errors have already been reported.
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
        if (stops)
        {
            Interlocked.Increment(ref _stopping);
        }
    }

    private bool AddLeftOut(ProcedurePlan plan)
    {
        foreach (Failure failure in plan.LeftOut)
        {
            _failures.Enqueue(failure);
        }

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
        Details = [.. _details],
        Errors = [.. _failures.Select(failure => failure.ToError()).Distinct()],
        Quorum = outcome == EtcdRunOutcome.Failed ? await TryObserveAsync(procedure.Topology, cancellationToken) : null,
        StartedAt = _context.Run.Timer.StartedAt,
        Duration = _context.Run.Timer.Elapsed,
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
