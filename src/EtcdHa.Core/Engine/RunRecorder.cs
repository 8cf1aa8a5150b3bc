using System.Collections.Concurrent;

namespace EtcdHa.Core.Engine;

/// <summary>Stores the result of every step of a plan, and logs when each step starts and ends.</summary>
internal sealed class RunRecorder(EtcdRun run, RunEvents events, TimeProvider clock)
{
    private readonly ConcurrentDictionary<int, (DateTimeOffset At, long Stamp)> _started = new();
    private readonly ConcurrentDictionary<int, EtcdPlanStepResult> _results = new();

    /// <summary>The plan's steps, sorted by step number.</summary>
    public IReadOnlyList<EtcdPlanStep> Steps { get; init; } = run.Plan.Steps;

    /// <summary>The steps of the plan that have no result yet.</summary>
    public IEnumerable<EtcdPlanStep> Open => Steps.Where(s => !_results.ContainsKey(s.Number));

    /// <summary>
    /// The results of all plan steps, in plan order. A step that started but did not end is reported as failed. A step that never started
    /// is reported as skipped.
    /// </summary>
    public IReadOnlyList<EtcdPlanStepResult> ResultsWithSkipped =>
    [
        .. Steps.Select(step => _results.GetValueOrDefault(step.Number) ?? AbortedResult(step, "the command ended before this step", null)),
    ];

    /// <summary>Returns the plan's unfinished steps for one member's host.</summary>
    public IEnumerable<EtcdPlanStep> OpenAt(EtcdMember member) => Open.Where(s => s.HostName is not null && s.Member?.Name == member.Name);

    public void Start(EtcdPlanStep step)
    {
        events.Verbose($"Step {step.Number} is starting: {step}");
        _started[step.Number] = (clock.GetUtcNow(), clock.GetTimestamp());
    }

    public void Done(EtcdPlanStep step, string? sha256) => End(ResultOf(step, EtcdPlanStepOutcome.Done, sha256));

    public void AlreadyDone(EtcdPlanStep step) => End(ResultOf(step, EtcdPlanStepOutcome.AlreadyDone, step.After.Sha256));

    /// <summary>
    /// Records the result of plan steps that did not complete. A step that was started gets the result Failed. A step that was never
    /// started gets the result Skipped.
    /// </summary>
    public void Abort(IEnumerable<EtcdPlanStep> steps, string reason, Exception? error = null)
        => steps.ToList().ForEach(step => End(AbortedResult(step, reason, error)));

    private EtcdPlanStepResult AbortedResult(EtcdPlanStep step, string reason, Exception? error) => _started.ContainsKey(step.Number)
        ? ResultOf(step, EtcdPlanStepOutcome.Failed, null) with { ErrorId = (error as EtcdHaException)?.ErrorId, Error = reason }
        : ResultOf(step, EtcdPlanStepOutcome.Skipped, null) with { Error = reason };

    private void End(EtcdPlanStepResult result)
    {
        if (_results.TryAdd(result.Step.Number, result) && result.StartedAt is not null)
        {
            events.Verbose($"Step {result.Step.Number} has ended ({result.Outcome}): {result.Step}");
        }
    }

    private EtcdPlanStepResult ResultOf(EtcdPlanStep step, EtcdPlanStepOutcome outcome, string? sha256)
    {
        bool isBegun = _started.TryGetValue(step.Number, out (DateTimeOffset At, long Stamp) start);
        return new EtcdPlanStepResult
        {
            RunId = run.RunId,
            Topology = run.Topology,
            StagingPath = run.StagingPath,
            Step = step,
            Outcome = outcome,
            StartedAt = isBegun ? start.At : null,
            Duration = isBegun ? clock.GetElapsedTime(start.Stamp) : TimeSpan.Zero,
            Sha256 = sha256,
        };
    }
}
