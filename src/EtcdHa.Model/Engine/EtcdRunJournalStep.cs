namespace EtcdHa;

/// <summary>One action of a cmdlet on a host, as recorded in a journal.</summary>
public sealed record EtcdRunJournalStep : ICompactJson
{
    /// <summary>A description of what the cmdlet did on the host, such as <c>place files</c>.</summary>
    public required string Action { get; init; }

    /// <summary>The name that the cmdlet used to connect to the host over SSH.</summary>
    public required string HostName { get; init; }

    /// <summary>
    /// The time at which the cmdlet started this action on the host. The time is taken from the clock of the machine on which the journal
    /// is stored.
    /// </summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>
    /// The time at which the cmdlet finished this action on the host. Null if the journal has no end time for the action.
    /// </summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Whether the cmdlet completed this action on the host successfully, according to the journal.</summary>
    public bool Succeeded { get; init; }

    /// <summary>Returns a summary, such as <c>place files on ubuntu@10.0.0.6</c>.</summary>
    public override string ToString() => $"{Action} on {HostName}";
}
