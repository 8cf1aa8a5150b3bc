namespace EtcdHa;

/// <summary>The outcome of a plan step.</summary>
public enum EtcdPlanStepOutcome
{
    /// <summary>This run completed the step.</summary>
    Done,

    /// <summary>An earlier run of the same plan already completed the step.</summary>
    AlreadyDone,

    /// <summary>The step was not started, because a step that it depends on failed or the run was stopped.</summary>
    Skipped,

    /// <summary>The step failed, or was in progress when another failure occurred.</summary>
    Failed,
}
