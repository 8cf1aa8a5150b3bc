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

    /// <summary>
    /// Reports the failure of a check that concerns the whole cluster instead of one host. By default, this callback throws the error.
    /// <see cref="Runner"/> replaces it with a callback that records the error without throwing.
    /// </summary>
    public Action<Exception> Failed { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>
    /// Reports an error and lets the operation continue. Use this callback for errors that a retry of the operation would not fix.
    /// </summary>
    public Action<Exception> Incomplete { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>Adds an object to <see cref="EtcdOperation.Details"/>, which the cmdlet returns.</summary>
    public Action<object> Detail { get; init; } = _ => { };

    /// <summary>
    /// Asks the operator to confirm a change to hosts on which etcd is running. The argument describes the change. Only cmdlets that do not
    /// ask the operator to confirm their whole plan use this callback.
    /// </summary>
    public Func<string, Task<bool>> ConfirmDisruption { get; init; } = _ => Task.FromResult(true);

    public Action<PhaseProgress> PhaseEnded { get; init; } = _ => { };
}
