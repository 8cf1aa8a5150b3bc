namespace EtcdHa;

/// <summary>One action of a cmdlet on a host, as recorded in a journal.</summary>
public sealed record EtcdRunJournalStep : ICompactJson
{
    /// <summary>A description of the action, such as <c>place files</c>.</summary>
    public required string Action { get; init; }

    /// <summary>The name under which the cmdlet connected to the host.</summary>
    public required string HostName { get; init; }

    /// <summary>When the step started, according to the clock of the machine that has the journal.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>When the step finished; null if it has not finished.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Whether the step finished successfully.</summary>
    public bool Succeeded { get; init; }

    /// <summary>Returns a summary, such as <c>place files on ubuntu@10.0.0.6</c>.</summary>
    public override string ToString() => $"{Action} on {HostName}";
}
