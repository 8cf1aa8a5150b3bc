using System.Runtime.ExceptionServices;

namespace EtcdHa.Core.Engine;

/// <summary>
/// The callbacks through which a cluster operation reports progress and errors. They are called from any thread and never receive a secret.
/// </summary>
internal record RunEvents
{
    public static RunEvents Silent { get; } = new();
    public Action<string> Verbose { get; init; } = _ => { };
    public Action<Message> Warning { get; init; } = _ => { };

    /// <summary>Receives the command that a warning leads to. The cmdlet shows it at its end, unless it would then be refused.</summary>
    public Action<FollowUp> Recommend { get; init; } = _ => { };

    /// <summary>Receives a cluster that the command has built, so that the cmdlet can say what to do next.</summary>
    public Action<NewCluster> Built { get; init; } = _ => { };

    /// <summary>Receives a message that the operator should read, but that is not a warning.</summary>
    public Action<Message> Notice { get; init; } = _ => { };

    /// <summary>A null member means that the text applies to all members.</summary>
    public Action<EtcdMember?, string> Progress { get; init; } = (_, _) => { };

    /// <summary>Receives the error of one host. The work on the other hosts continues.</summary>
    public Action<EtcdMember, Exception> HostFailed { get; init; } = (_, _) => { };

    /// <summary>Receives the error of a cluster-wide check. The default throws it; <see cref="Runner"/> only records it.</summary>
    public Action<Exception> Failed { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>Receives an error that a retry would not fix, and lets the operation continue.</summary>
    public Action<Exception> Incomplete { get; init; } = ExceptionDispatchInfo.Throw;

    /// <summary>Adds an object to <see cref="EtcdOperation.Details"/>.</summary>
    public Action<object> Detail { get; init; } = _ => { };

    /// <summary>Receives the description of a phase before it makes its changes.</summary>
    public Action<string> Changing { get; init; } = _ => { };

    /// <summary>Does not receive a phase that had nothing to do, unless the preview has listed it.</summary>
    public Action<PhaseProgress> PhaseEnded { get; init; } = _ => { };

    /// <summary>Runs the named host's part of a rolling change. <see cref="Runner"/> journals it, and prints its time.</summary>
    public Func<string, Func<Task>, Task> InTurn { get; init; } = (_, work) => work();

    public void Warn(Message text, FollowUp followUp)
    {
        Warning(text);
        Recommend(followUp);
    }

    /// <summary>Reports to <see cref="HostFailed"/> that a member was not changed, because the work on another member failed.</summary>
    public void ReportSkipped(EtcdMember member, EtcdMember failed)
        => HostFailed(member, new EtcdClusterException(EtcdError.MemberSkipped, member, failed.Name));
}
