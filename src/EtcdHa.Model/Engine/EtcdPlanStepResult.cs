namespace EtcdHa;

/// <summary>A plan step and its outcome.</summary>
public sealed record EtcdPlanStepResult : ICompactJson
{
    /// <summary>The ID of the run.</summary>
    public required string RunId { get; init; }

    /// <summary>The topology, including its initial-cluster-token. Binds to the next cmdlet in the pipeline.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation. Binds to the next cmdlet in the pipeline.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The step.</summary>
    public required EtcdPlanStep Step { get; init; }

    /// <summary>The outcome of the step.</summary>
    public required EtcdPlanStepOutcome Outcome { get; init; }

    /// <summary>When the step started, in UTC; null if it did not start.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>How long the step took. The files of one phase on one host are written together and report the same duration.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>
    /// The SHA-256 of the written file in lower-case hex, even if the run generated the file; null if the step wrote no file.
    /// </summary>
    public string? Sha256 { get; init; }

    /// <summary>The error ID; null if there was no error.</summary>
    public string? ErrorId { get; init; }

    /// <summary>The error message, or the reason why the step was skipped; otherwise empty.</summary>
    public string Error { get; init; } = "";

    /// <summary>Returns a summary, such as <c>Done: infra0: Created /etc/kubernetes/pki/etcd/ca.crt</c>.</summary>
    public override string ToString() => $"{Outcome}: {Step}";
}
