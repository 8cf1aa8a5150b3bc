namespace EtcdHa;

/// <summary>One result of the diagnosis of a cluster: what is wrong, the evidence, and what to do about it.</summary>
public sealed record EtcdFinding : ICompactJson
{
    /// <summary>The kind of finding. Scripts and alert rules can rely on this value; the texts may change.</summary>
    public required EtcdFindingId Id { get; init; }

    /// <summary>How serious the finding is.</summary>
    public required EtcdFindingSeverity Severity { get; init; }

    /// <summary>The name of the affected member or control plane host; null if the finding concerns the whole cluster.</summary>
    public string? Member { get; init; }

    /// <summary>What was observed. If etcd, SSH or the host reported an error, the text quotes that error.</summary>
    public required string Evidence { get; init; }

    /// <summary>
    /// What to do, with the action that loses the least data first. The list contains only commands whose preconditions hold in the
    /// observed state. It is empty if nothing needs to be done, or if an earlier finding must be resolved first.
    /// </summary>
    public IReadOnlyList<EtcdAction> Actions { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdAction>();

    /// <summary>The name of the help topic with the runbook, such as <c>about_EtcdHa_ReplaceHost</c>. Open it with Get-Help.</summary>
    public required string Runbook { get; init; }

    /// <summary>Whether the finding prevents the state <see cref="EtcdClusterState.Ok"/>.</summary>
    public bool IsProblem => Severity >= EtcdFindingSeverity.Warning || Id == EtcdFindingId.CheckFailed;

    /// <summary>Returns the evidence, prefixed with the member name.</summary>
    public override string ToString() => Member is null ? Evidence : $"{Member}: {Evidence}";
}
