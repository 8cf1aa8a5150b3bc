using System.Runtime.ExceptionServices;

namespace EtcdHa.Core.Engine;

/// <summary>
/// The callbacks through which a cluster operation reports progress and errors. They are called from any thread and never receive a secret.
/// </summary>
internal record RunEvents
{
    public static RunEvents Silent { get; } = new();
    public Action<string> Verbose { get; init; } = _ => { };
    public Action<string> Warning { get; init; } = _ => { };

    /// <summary>Reports the current activity for a member, or for all members if the member is null.</summary>
    public Action<EtcdMember?, string> Progress { get; init; } = (_, _) => { };

    /// <summary>Reports that a member's host failed. The other hosts continue.</summary>
    public Action<EtcdMember, Exception> HostFailed { get; init; } = (_, _) => { };

    /// <summary>Reports that a cluster-wide check failed. The step continues. Outside the runner, this callback throws.</summary>
    public Action<Exception> Failed { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>Reports a failure that must not stop the procedure, and that running the procedure again would not fix.</summary>
    public Action<Exception> Incomplete { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>Adds a row to <see cref="EtcdOperation.Details"/>.</summary>
    public Action<object> Detail { get; init; } = _ => { };

    /// <summary>Asks the operator whether a running cluster may be disrupted, for a step whose plan was not confirmed as a whole. The
    /// argument describes the disruption.</summary>
    public Func<string, Task<bool>> ConfirmDisruption { get; init; } = _ => Task.FromResult(true);

    public Action<PhaseProgress> PhaseEnded { get; init; } = _ => { };
}
