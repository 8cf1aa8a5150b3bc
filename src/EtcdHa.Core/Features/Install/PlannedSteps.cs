using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>Refuses any change to a host that is not in the plan, and logs the others.</summary>
/// <param name="steps">The plan's steps on the host.</param>
/// <param name="changed">Called after each batch of changes.</param>
internal sealed class PlannedSteps(IReadOnlyList<EtcdPlanStep> steps, string hostName, Action<string> log, Action changed) : IChangeHook
{
    public Task StartingAsync(IReadOnlyList<ItemChange> changes, CancellationToken cancellationToken)
    {
        EtcdPlanStep[] starting = [.. changes.Select(StepOf)];
        foreach (EtcdPlanStep step in starting)
        {
            log($"Step {step.Number} is starting: {step}");
        }

        return Task.CompletedTask;
    }

    public Task EndedAsync(IReadOnlyList<ItemChange> changes, CancellationToken cancellationToken)
    {
        changed();
        foreach (EtcdPlanStep step in changes.Select(StepOf))
        {
            log($"Step {step.Number} has finished: {step}");
        }

        return Task.CompletedTask;
    }

    private EtcdPlanStep StepOf(ItemChange change) => steps.FirstOrDefault(step => step.Target == change.Path)
        ?? throw new EtcdPlanException(EtcdError.PlanOutdated, $"{hostName}: {change.Path} has just changed: {change.Reason}")
        {
            Subject = hostName,
        };
}
