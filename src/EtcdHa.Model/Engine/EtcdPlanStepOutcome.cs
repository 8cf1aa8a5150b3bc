namespace EtcdHa;

/// <summary>The outcome of a plan step.</summary>
public enum EtcdPlanStepOutcome
{
    /// <summary>The current execution of the plan completed the step.</summary>
    Done,

    /// <summary>An earlier execution of the same plan already completed the step.</summary>
    AlreadyDone,

    /// <summary>The step was not started, because a step that it depends on failed or the command was stopped.</summary>
    Skipped,

    /// <summary>The plan step failed, or it was still running when a failure elsewhere ended the plan.</summary>
    Failed,
}
