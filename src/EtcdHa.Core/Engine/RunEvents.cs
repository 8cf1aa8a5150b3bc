using System.Runtime.ExceptionServices;

namespace EtcdHa.Core.Engine;

/// <summary>Where work on a whole cluster says what happens. Called from any thread, never with a secret.</summary>
internal record RunEvents
{
    public static RunEvents Silent { get; } = new();
    public Action<string> Verbose { get; init; } = _ => { };
    public Action<string> Warning { get; init; } = _ => { };

    /// <summary>What is being done for a member; null: for all.</summary>
    public Action<EtcdMember?, string> Progress { get; init; } = (_, _) => { };

    /// <summary>A member's host failed; the others go on.</summary>
    public Action<EtcdMember, Exception> HostFailed { get; init; } = (_, _) => { };

    /// <summary>A check of the whole cluster failed; the step goes on. Outside the runner, this throws.</summary>
    public Action<Exception> Failed { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>Something failed that must not stop the procedure, and that running it again would not fix.</summary>
    public Action<Exception> Incomplete { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>A row for <see cref="EtcdOperation.Details"/>.</summary>
    public Action<object> Detail { get; init; } = _ => { };

    /// <summary>Asks the operator whether a running cluster may be disrupted, for a step whose plan was not confirmed as a whole. The
    /// argument describes the disruption.</summary>
    public Func<string, Task<bool>> ConfirmDisruption { get; init; } = _ => Task.FromResult(true);

    public Action<PhaseProgress> PhaseEnded { get; init; } = _ => { };
}
