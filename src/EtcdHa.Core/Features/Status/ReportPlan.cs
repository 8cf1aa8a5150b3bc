namespace EtcdHa.Core.Features.Status;

/// <summary>A plan and the outcomes of its steps. Diffs are omitted, because they can contain secrets.</summary>
/// <param name="results">The results of the steps. Empty if the plan was not run.</param>
internal sealed class ReportPlan(EtcdPlan plan, IReadOnlyList<EtcdPlanStepResult> results)
{
    public DateTimeOffset CreatedAt { get; } = plan.CreatedAt;
    public string Summary { get; } = plan.Summary;
    public bool KeepsQuorum { get; } = plan.KeepsQuorum;
    public IReadOnlyList<string> Warnings { get; } = plan.Warnings;
    public IReadOnlyList<ReportStep> Steps { get; } =
        [.. plan.Steps.Select(step => new ReportStep(step, results.FirstOrDefault(r => r.Step.Number == step.Number)))];
}

internal sealed class ReportStep(EtcdPlanStep step, EtcdPlanStepResult? result)
{
    public int Number { get; } = step.Number;
    public string Phase { get; } = step.Component.ToString();
    public string? Member { get; } = step.Member?.Name;
    public string? SshTarget { get; } = step.HostName;
    public string Action { get; } = step.Action;
    public string Target { get; } = step.Target;
    public string Change { get; } = step.Change.ToString();
    public string Reason { get; } = step.Reason;
    public string? QuorumEffect { get; } = ReportText.NullIfEmpty(step.QuorumEffect);
    public string? RestartsUnit { get; } = step.RestartsUnit;
    public bool RestartsEtcd { get; } = step.RestartsEtcd;
    public ReportState? Before { get; } = step.Before is null ? null : new(step.Before);

    // The state of a file or other resource after a plan step has changed it. If the step reported the hash of the written file, the report
    // shows that hash instead of the hash in the plan. The plan has no hash for files that are generated later, such as private keys.
    public ReportState After { get; } = new(step.After with { Sha256 = result?.Sha256 ?? step.After.Sha256 });
    public string? Outcome { get; } = result?.Outcome.ToString();
    public string? Error { get; } = ReportText.NullIfEmpty(result?.Error);
    public DateTimeOffset? StartedAt { get; } = result?.StartedAt;
    public double? DurationSeconds { get; } = result?.StartedAt is null ? null : ReportText.Seconds(result.Duration);
}

internal sealed class ReportState(EtcdPlanState state)
{
    public string? Owner { get; } = state.Owner;
    public string? Mode { get; } = state.Mode;
    public string? Sha256 { get; } = state.Sha256;
    public string? Unit { get; } = state.Unit;
}

internal sealed class ReportRun(EtcdRun run)
{
    public string RunId { get; } = run.RunId;
    public string Command { get; } = run.Command;
    public string Operator { get; } = run.Operator;
    public string ModuleVersion { get; } = run.ModuleVersion;
    public DateTimeOffset StartedAt { get; } = run.StartedAt;
    public DateTimeOffset? EndedAt { get; } = run.EndedAt;
    public double? DurationSeconds { get; } = run.EndedAt is null ? null : ReportText.Seconds(run.Duration);
    public string Outcome { get; } = run.Outcome.ToString();
    public string? Reason { get; } = ReportText.NullIfEmpty(run.Reason);
}
