namespace EtcdHa;

/// <summary>A plan step and its outcome.</summary>
public sealed record EtcdPlanStepResult : ICompactJson
{
    /// <summary>The ID of the cmdlet execution that ran the plan.</summary>
    public required string RunId { get; init; }

    /// <summary>
    /// The topology, including its initial-cluster-token. If you pipe this object to another cmdlet, that cmdlet uses this topology.
    /// </summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>
    /// The absolute path of the staging folder on the workstation. If you pipe this object to another cmdlet, that cmdlet uses this staging
    /// folder.
    /// </summary>
    public required string StagingPath { get; init; }

    /// <summary>The plan step that this result describes.</summary>
    public required EtcdPlanStep Step { get; init; }

    /// <summary>The outcome of the step.</summary>
    public required EtcdPlanStepOutcome Outcome { get; init; }

    /// <summary>When the step started, in UTC; null if it did not start.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>How long the step took. Files that are written to a host in one batch report the same duration.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>
    /// The SHA-256 hash, in lower-case hex, of the file that the plan step wrote; null if the step wrote no file. The hash is reported even
    /// if the file is a newly generated private key or certificate.
    /// </summary>
    public string? Sha256 { get; init; }

    /// <summary>The error ID; null if there was no error.</summary>
    public string? ErrorId { get; init; }

    /// <summary>The error message, or the reason why the step was skipped; otherwise empty.</summary>
    public string Error { get; init; } = "";

    /// <summary>Returns a summary, such as <c>Done: infra0: Created /etc/kubernetes/pki/etcd/ca.crt</c>.</summary>
    public override string ToString() => $"{Outcome}: {Step}";
}
