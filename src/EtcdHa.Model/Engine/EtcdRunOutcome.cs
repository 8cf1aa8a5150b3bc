namespace EtcdHa;

/// <summary>The outcome of a run of a cmdlet that changes a cluster.</summary>
public enum EtcdRunOutcome
{
    /// <summary>The command is still in progress.</summary>
    Running,

    /// <summary>The command changed nothing, because everything was already in the desired state.</summary>
    Unchanged,

    /// <summary>The command completed every step of its plan, and all requested checks passed.</summary>
    Completed,

    /// <summary>The command finished its work on only some hosts. Running the command again continues with the remaining hosts.</summary>
    Partial,

    /// <summary>The command failed. The command's result object lists the changes that were made before the failure.</summary>
    Failed,

    /// <summary>The command was stopped at a safe point. Running it again resumes from that point.</summary>
    Stopped,

    /// <summary>The command refused to run, because a check failed before any change was made.</summary>
    Refused,
}
