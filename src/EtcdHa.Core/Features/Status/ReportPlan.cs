namespace EtcdHa.Core.Features.Status;

/// <summary>The pending changes. Diffs are omitted, because they can contain secrets.</summary>
internal sealed class ReportPlan(EtcdPlan plan)
{
    public DateTimeOffset CreatedAt { get; } = plan.CreatedAt;
    public string Summary { get; } = plan.Summary;
    public bool KeepsQuorum { get; } = plan.KeepsQuorum;
    public IReadOnlyList<string> Warnings { get; } = plan.Warnings;
    public IReadOnlyList<ReportStep> Steps { get; } = [.. plan.Steps.Select(step => new ReportStep(step))];
}

internal sealed class ReportStep(EtcdPlanStep step)
{
    public int Number { get; } = step.Number;
    public string Component { get; } = step.Component.ToString();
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
    public ReportState After { get; } = new(step.After);
}

internal sealed class ReportState(EtcdPlanState state)
{
    public string? Owner { get; } = state.Owner;
    public string? Mode { get; } = state.Mode;
    public string? Sha256 { get; } = state.Sha256;
    public string? Unit { get; } = state.Unit;
}
