namespace EtcdHa;

/// <summary>The outcome of a plan step.</summary>
public enum EtcdPlanStepOutcome
{
    /// <summary>The plan step was completed now, not by an earlier execution of the same plan.</summary>
    Done,

    /// <summary>An earlier execution of the same plan already completed the step.</summary>
    AlreadyDone,

    /// <summary>The step was not started, because a step that it depends on failed or the command was stopped.</summary>
    Skipped,

    /// <summary>The plan step failed, or it was still running when a failure elsewhere ended the plan.</summary>
    Failed,
}
