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

    /// <summary>Receives a message that the operator should read, and that is no warning.</summary>
    public Action<string> Notice { get; init; } = _ => { };

    /// <summary>A callback that receives progress text for one member. A null member means that the text applies to all members.</summary>
    public Action<EtcdMember?, string> Progress { get; init; } = (_, _) => { };

    /// <summary>
    /// A callback that receives the error when the work on one member's host fails. The work on the other hosts continues.
    /// </summary>
    public Action<EtcdMember, Exception> HostFailed { get; init; } = (_, _) => { };

    /// <summary>
    /// A callback that receives the error when a cluster-wide check fails. The default callback throws the error. <see cref="Runner"/> sets
    /// a callback that only records the error.
    /// </summary>
    public Action<Exception> Failed { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>
    /// A callback that reports an error but lets the cluster operation continue. Use it for an error that a retry of the operation would
    /// not fix.
    /// </summary>
    public Action<Exception> Incomplete { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>A callback that adds a result object to the cmdlet's output, in <see cref="EtcdOperation.Details"/>.</summary>
    public Action<object> Detail { get; init; } = _ => { };

    public Action<PhaseProgress> PhaseEnded { get; init; } = _ => { };
}
