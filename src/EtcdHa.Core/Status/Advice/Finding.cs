namespace EtcdHa.Core.Status.Advice;

/// <summary>What a rule reports. The <see cref="Planner"/> turns it into an <see cref="EtcdFinding"/>.</summary>
internal sealed record Finding
{
    /// <param name="member">The affected member or host; null for the whole cluster.</param>
    /// <param name="steps">The remedies, with the one that loses the least data first, whether or not they would be refused.</param>
    public Finding(EtcdFindingId id, EtcdFindingSeverity severity, string? member, string evidence, params IEnumerable<Proposal> steps)
    {
        Id = id;
        Severity = severity;
        Members = member is null ? [] : [member];
        Evidence = TerminalText.Line(ErrorText.AsEvidence(evidence), TerminalText.MaxSentence);
        Steps = [.. steps];
    }

    public EtcdFindingId Id { get; }

    public EtcdFindingSeverity Severity { get; init; }

    public IReadOnlyList<string> Members { get; init; }

    public string Evidence { get; init; }

    public IReadOnlyList<Proposal> Steps { get; init; }

    /// <summary>The names of the members that are down because of this fault.</summary>
    public IReadOnlyList<string> Stops { get; init; } = [];

    /// <summary>Whether the views show the finding as a cause. Set it for a cause whose remedies are the steps of its symptoms.</summary>
    public bool IsCause { get => field || Stops.Count > 0; init; }

    /// <summary>Whether the finding says that its members are down, or without members that the cluster is, but not why.</summary>
    public bool IsSymptom { get; init; }

    /// <summary>Null if the findings after this one need not wait for it.</summary>
    public StepBlocker? BlocksLaterSteps { get; init; }

    /// <summary>Null for the runbook of the ID.</summary>
    public string? Runbook { get; init; }

    /// <summary>The planner sets it for a symptom. A rule sets it for an expected effect of another finding's subject.</summary>
    public EtcdFindingId? CausedBy { get; init; }

    /// <summary>Reports an exception in the diagnosis itself, which must cost no other finding.</summary>
    public static Finding ReportDefect(string consequence, Exception error) => new(
        EtcdFindingId.CheckFailed, EtcdFindingSeverity.NotChecked, null, $"{consequence}, because of a defect in EtcdHa: {error.Message}");
}

/// <summary>Makes the steps of later findings wait until a finding is resolved.</summary>
/// <param name="Reason">What must happen first, as a clause.</param>
/// <param name="Only">The kind of step that waits; null for all that change the cluster or the topology.</param>
internal sealed record StepBlocker(string Reason, EtcdActionKind? Only = null)
{
    public bool Covers(Proposal step)
    {
        if (Only is not null)
        {
            return step.Kind == Only;
        }

        return step.Kind is not (EtcdActionKind.Inspect or EtcdActionKind.Reconnect or EtcdActionKind.Stop);
    }
}
