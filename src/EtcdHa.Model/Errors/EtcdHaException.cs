namespace EtcdHa;

/// <summary>
/// The base class of all EtcdHa errors. <c>Errors.resx</c> has each error's message under its ID, and its recommended action under the ID
/// followed by <c>.Action</c>.
/// </summary>
/// <param name="cause">The inner exception, if any.</param>
/// <param name="errorId">The error ID.</param>
/// <param name="arguments">The values for the placeholders in the texts. Must not contain secrets.</param>
public abstract class EtcdHaException(Exception? cause, EtcdError errorId, object?[] arguments)
    : Exception(ErrorText.Of($"{errorId}", arguments).ToString(), cause)
{
    /// <summary>The error ID.</summary>
    public EtcdError Id { get; } = errorId;

    /// <summary>The name of <see cref="Id"/>, which is the first part of the ErrorRecord's FullyQualifiedErrorId.</summary>
    public string ErrorId => Id.ToString();

    /// <summary>What to do next. If the state of the cluster caused the error, the text ends with the recommended commands.</summary>
    public string RecommendedAction => Advice.ToString();

    /// <summary>The diagnosis of the cluster after the error; empty if the state of the cluster did not cause the error.</summary>
    public IReadOnlyList<EtcdFinding> Findings { get; set => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdFinding>();

    /// <summary>The member, host, path or value that becomes the ErrorRecord's TargetObject. The default is the first argument.</summary>
    public object? Subject { get; init; } = arguments.FirstOrDefault();

    /// <summary>The operation that failed with this error; null if no cmdlet was changing a cluster.</summary>
    public EtcdOperation? Operation { get; set; }

    /// <summary>The values that override this refusal, such as those of -LostMember.</summary>
    internal IReadOnlyList<string> ToConfirm { get; init; } = [];

    /// <summary>What the command has found, as a type of the core, so that the status can complete the advice.</summary>
    internal object? Evidence { get; init; }

    /// <summary><see cref="RecommendedAction"/> with its commands as data. An error has commands only here, never in its message.</summary>
    internal Message Advice { get; set; } = ErrorText.Of($"{errorId}.Action", arguments);

    /// <summary>Returns the message without the host's name at its start, for output that already shows the host.</summary>
    internal string MessageWithout(string host)
        => Message.StartsWith($"{host}: ", StringComparison.Ordinal) ? Message[$"{host}: ".Length..] : Message;
}
