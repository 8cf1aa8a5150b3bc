namespace EtcdHa;

/// <summary>The outcome of a run.</summary>
public enum EtcdRunOutcome
{
    /// <summary>The run is still in progress.</summary>
    Running,

    /// <summary>Everything was already in the desired state.</summary>
    Unchanged,

    /// <summary>Every step completed, and all requested checks passed.</summary>
    Completed,

    /// <summary>Only some hosts were completed. Running the command again continues with the remaining hosts.</summary>
    Partial,

    /// <summary>The run failed. Its phases or steps show what was changed.</summary>
    Failed,

    /// <summary>The run was stopped at a safe point. Running the command again resumes from that point.</summary>
    Stopped,

    /// <summary>A check failed before the first change. Nothing was changed.</summary>
    Refused,
}
