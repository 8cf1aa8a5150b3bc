using System.Collections.Concurrent;

namespace EtcdHa.Core.Engine;

/// <summary>Keeps what became of every step of a run, tells it to the journal and to whoever watches.</summary>
/// <param name="journal">Told of every step; null: the run does not begin.</param>
internal sealed class RunRecorder(EtcdRun run, IRunJournal? journal, RunEvents events, TimeProvider clock)
{
    private readonly ConcurrentDictionary<int, (DateTimeOffset At, long Stamp)> _started = new();
    private readonly ConcurrentDictionary<int, EtcdPlanStepResult> _results = new();

    /// <summary>The plan's steps, by their numbers; replaced once it is known which of them disturb a running etcd now.</summary>
    public IReadOnlyList<EtcdPlanStep> Steps { get; set; } = run.Plan.Steps;

    /// <summary>Those that have not ended.</summary>
    public IEnumerable<EtcdPlanStep> Open => Steps.Where(s => !_results.ContainsKey(s.Number));

    /// <summary>What became of the steps so far, in the plan's order.</summary>
    public IReadOnlyList<EtcdPlanStepResult> Results => [.. _results.Values.OrderBy(r => r.Step.Number)];

    /// <summary>Those that have not ended on a member's host.</summary>
    public IEnumerable<EtcdPlanStep> OpenAt(EtcdMember member) => Open.Where(s => s.HostName is not null && s.Member?.Name == member.Name);

    public void Start(EtcdPlanStep step)
    {
        journal?.StepStarting(step);
        _started[step.Number] = (clock.GetUtcNow(), clock.GetTimestamp());
    }

    public void Done(EtcdPlanStep step, string? sha256) => End(step, EtcdPlanStepOutcome.Done, sha256);

    public void AlreadyDone(EtcdPlanStep step) => End(step, EtcdPlanStepOutcome.AlreadyDone, step.After.Sha256);

    /// <summary>Ends steps that did not come to their end: those that were begun failed, the others are skipped.</summary>
    public void GiveUp(IEnumerable<EtcdPlanStep> steps, string reason, Exception? error = null)
    {
        foreach (EtcdPlanStep step in steps.ToArray())
        {
            (EtcdPlanStepOutcome outcome, string? id) = _started.ContainsKey(step.Number)
                ? (EtcdPlanStepOutcome.Failed, (error as EtcdHaException)?.ErrorId)
                : (EtcdPlanStepOutcome.Skipped, null);
            End(step, outcome, null, id, reason);
        }
    }

    private void End(EtcdPlanStep step, EtcdPlanStepOutcome outcome, string? sha256, string? errorId = null, string error = "")
    {
        bool isBegun = _started.TryGetValue(step.Number, out (DateTimeOffset At, long Stamp) start);
        var result = new EtcdPlanStepResult
        {
            RunId = run.RunId,
            Topology = run.Topology,
            StagingPath = run.StagingPath,
            Step = step,
            Outcome = outcome,
            StartedAt = isBegun ? start.At : null,
            Duration = isBegun ? clock.GetElapsedTime(start.Stamp) : TimeSpan.Zero,
            Sha256 = sha256,
            ErrorId = errorId,
            Error = error,
        };
        if (_results.TryAdd(step.Number, result))
        {
            journal?.StepEnded(result);
            events.StepEnded(result);
        }
    }
}
