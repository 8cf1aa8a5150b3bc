namespace EtcdHa;

/// <summary>
/// The record of one run of a plan: the planned steps, their outcomes and times, and the cluster's state afterwards. Contains no secrets.
/// </summary>
public sealed record EtcdRun : ICompactJson
{
    /// <summary>Identifies this execution of the plan: 32 hexadecimal digits.</summary>
    public required string RunId { get; init; }

    /// <summary>
    /// The cluster's topology, including its initial-cluster-token. If you pipe this object to another cmdlet, this value binds to
    /// -Topology.
    /// </summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>
    /// The absolute path of the staging folder on the workstation. If you pipe this object to another cmdlet, the path binds to
    /// -StagingPath.
    /// </summary>
    public required string StagingPath { get; init; }

    /// <summary>The plan that was run.</summary>
    public required EtcdPlan Plan { get; init; }

    /// <summary>When the execution of the plan started, in UTC.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>When the execution of the plan finished, in UTC; null while it is in progress.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The outcome of executing the plan.</summary>
    public EtcdRunOutcome Outcome { get; init; }

    /// <summary>Why the plan was not completed; empty if it was.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Every step of the plan with its outcome, in plan order.</summary>
    public IReadOnlyList<EtcdPlanStepResult> Steps { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdPlanStepResult>();

    /// <summary>The results of checking every member's files after the plan was executed; empty if the check was not requested.</summary>
    public IReadOnlyList<EtcdFileCheck> Files { get; init => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdFileCheck>();

    /// <summary>The health of every endpoint after the plan was executed; empty if the check was not requested.</summary>
    public IReadOnlyList<EtcdEndpointHealth> Health { get; init => field = IndexedList.Of(value); }
        = IndexedList.Empty<EtcdEndpointHealth>();

    /// <summary>The version of EtcdHa that ran the plan.</summary>
    public string ModuleVersion { get; init; } = "";

    /// <summary>The user who ran the plan, as <c>user@workstation</c>.</summary>
    public string Operator { get; init; } = "";

    /// <summary>The cmdlet that ran the plan, followed by -AllowQuorumLoss if that switch was used.</summary>
    public string Command { get; init; } = "";

    /// <summary>How long the execution of the plan took; zero while it is in progress.</summary>
    public TimeSpan Duration => EndedAt is { } end ? end - StartedAt : TimeSpan.Zero;

    /// <summary>Returns the outcome and the plan summary, such as <c>Completed: Plan: …</c>.</summary>
    public override string ToString() => $"{Outcome}: {Plan.Summary}";
}
