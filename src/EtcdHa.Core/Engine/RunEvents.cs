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
    /// Reports that a cluster-wide check failed. The default callback throws the error. <see cref="Runner"/> sets a callback that records
    /// the error and returns.
    /// </summary>
    public Action<Exception> Failed { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>
    /// Reports an error without stopping the operation. Use it for an error that running the operation again would not fix.
    /// </summary>
    public Action<Exception> Incomplete { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>Adds an object to <see cref="EtcdOperation.Details"/>, which the cmdlet returns.</summary>
    public Action<object> Detail { get; init; } = _ => { };

    /// <summary>
    /// Asks the operator to confirm a change to hosts on which etcd is running. Used by cmdlets that do not ask for confirmation of their
    /// whole plan. The callback's argument is the text that describes the change.
    /// </summary>
    public Func<string, Task<bool>> ConfirmDisruption { get; init; } = _ => Task.FromResult(true);

    public Action<PhaseProgress> PhaseEnded { get; init; } = _ => { };
}
