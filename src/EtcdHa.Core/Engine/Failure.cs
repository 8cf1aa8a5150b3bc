namespace EtcdHa.Core.Engine;

/// <summary>An error of an operation, with the affected member.</summary>
/// <param name="Member">The member whose host failed; null if the error does not concern a single member.</param>
internal sealed record Failure(Exception Error, EtcdMember? Member = null)
{
    /// <summary>The error message, prefixed with the member name unless the message already contains that name.</summary>
    public string Message => Member is null || Error.Message.Contains(Member.Name, StringComparison.OrdinalIgnoreCase)
        ? Error.Message : $"{Member.Name}: {Error.Message}";

    public EtcdOperationError ToError() => Error is EtcdHaException own
        ? new(own.ErrorId, Message, own.RecommendedAction) { Member = Member?.Name }
        : new(EtcdOperationError.Unexpected, Message, "") { Member = Member?.Name };
}

/// <summary>
/// Ends the current phase after hosts have failed. Their errors were already reported to <see cref="RunEvents.HostFailed"/>.
/// <see cref="Runner"/> catches it.
/// </summary>
internal sealed class HostsFailedException() : Exception("At least one host failed.");

/// <summary>
/// A procedure did not complete. The message lists every error, the changes that were made, and the state of the cluster.
/// </summary>
internal sealed class ProcedureFailedException(EtcdOperation operation, IReadOnlyList<Failure> failures)
    : Exception(ProcedureText.Failure(operation), failures[0].Error)
{
    public EtcdOperation Operation => operation;

    public IReadOnlyList<Failure> Failures => failures;

    public Failure Cause => failures[0];
}
