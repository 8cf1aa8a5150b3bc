namespace EtcdHa;

/// <summary>A step of a run.</summary>
public sealed record EtcdRunJournalStep : ICompactJson
{
    /// <summary>A description of the step.</summary>
    public required string Action { get; init; }

    /// <summary>The host name that the run used.</summary>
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
