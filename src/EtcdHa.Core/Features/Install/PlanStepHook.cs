using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Ensures that EtcdHa changes a host only as the plan specifies. Rejects any unplanned change, and records each change that is made.
/// </summary>
internal sealed class PlanStepHook(IReadOnlyList<EtcdPlanStep> steps, string hostName, RunRecorder recorder) : IChangeHook
{
    public Task StartingAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken)
    {
        if (changes.FirstOrDefault(c => StepOf(c) is null) is { } unplanned)
        {
            string drift = $"{hostName}: {unplanned.Path} has just changed: {unplanned.Reason}";
            throw new EtcdPlanException(EtcdError.PlanOutdated, drift) { Subject = hostName };
        }

        foreach (StepChange change in changes)
        {
            recorder.Start(StepOf(change)!);
        }

        return Task.CompletedTask;
    }

    public Task EndedAsync(IReadOnlyList<StepChange> changes, CancellationToken cancellationToken)
    {
        foreach (StepChange change in changes)
        {
            recorder.Done(StepOf(change)!, (change.Step as FileStep)?.Sha256);
        }

        return Task.CompletedTask;
    }

    private EtcdPlanStep? StepOf(StepChange change) => steps.FirstOrDefault(s => s.Target == change.Path);
}
