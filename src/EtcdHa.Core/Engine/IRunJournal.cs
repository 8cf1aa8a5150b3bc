using EtcdHa.Core.Host;

namespace EtcdHa.Core.Engine;

/// <summary>
/// Told of a run around everything it changes. It may refuse: an exception of <see cref="BeginAsync"/> leaves everything as it is, one of
/// <see cref="StepStarting"/> leaves that step undone. Called from several threads, for the steps of different hosts at the same time.
/// </summary>
internal interface IRunJournal
{
    /// <summary>A run begins; nothing was looked at and nothing changed yet.</summary>
    Task BeginAsync(EtcdRun run, ClusterHosts hosts, CancellationToken cancellationToken);

    /// <summary>A step is about to be taken. All of one batch are told before its first is taken.</summary>
    void StepStarting(EtcdPlanStep planStep);

    /// <summary>A step ended, or will not be taken.</summary>
    void StepEnded(EtcdPlanStepResult result);

    /// <summary>The run ended, in whatever way: told of every run that <see cref="BeginAsync"/> let pass, and once more where what
    /// was seen afterwards says otherwise.</summary>
    void End(EtcdRun run);
}
