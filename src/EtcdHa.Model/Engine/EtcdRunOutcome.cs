namespace EtcdHa;

/// <summary>The outcome of one execution of a cmdlet that changes a cluster.</summary>
public enum EtcdRunOutcome
{
    /// <summary>The command is still in progress.</summary>
    Running,

    /// <summary>The command changed nothing, because everything was already in the desired state.</summary>
    Unchanged,

    /// <summary>Every step completed, and all requested checks passed.</summary>
    Completed,

    /// <summary>The command finished its work on only some hosts. Running the command again continues with the remaining hosts.</summary>
    Partial,

    /// <summary>The command failed. The phases or steps in its result show what was changed.</summary>
    Failed,

    /// <summary>The command was stopped at a safe point. Running it again resumes from that point.</summary>
    Stopped,

    /// <summary>A check failed before the first change. Nothing was changed.</summary>
    Refused,
}
