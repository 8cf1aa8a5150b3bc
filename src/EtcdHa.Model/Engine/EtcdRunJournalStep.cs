namespace EtcdHa;

/// <summary>One action of a cmdlet on a host, as recorded in a journal.</summary>
public sealed record EtcdRunJournalStep : ICompactJson
{
    /// <summary>A description of what the cmdlet did on the host, such as <c>place files</c>.</summary>
    public required string Action { get; init; }

    /// <summary>The name under which the cmdlet connected to the host.</summary>
    public required string HostName { get; init; }

    /// <summary>When this action on the host started. The time comes from the clock of the machine that stores the journal.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>When this action on the host finished; null if the journal does not record its end.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Whether the journal records that this action on the host finished successfully.</summary>
    public bool Succeeded { get; init; }

    /// <summary>Returns a summary, such as <c>place files on ubuntu@10.0.0.6</c>.</summary>
    public override string ToString() => $"{Action} on {HostName}";
}
