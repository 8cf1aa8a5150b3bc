namespace EtcdHa;

/// <summary>One action of a cmdlet on a host, as recorded in a journal.</summary>
public sealed record EtcdRunJournalStep : ICompactJson
{
    /// <summary>A description of what the cmdlet did on the host, such as <c>place files</c>.</summary>
    public required string Action { get; init; }

    /// <summary>
    /// Where the action ran. A host's journal has the name that the cmdlet used for SSH. The workstation's journal has <c>cluster</c> for a
    /// phase, and the name of the member or the control plane host for one part of a rolling change.
    /// </summary>
    public required string HostName { get; init; }

    /// <summary>When the action started, according to the clock of the machine that has the journal.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>When the action finished; null if the journal has no end time.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Whether the journal records the action as successful.</summary>
    public bool Succeeded { get; init; }

    /// <summary>Returns a summary, such as <c>place files on ubuntu@10.0.0.6</c>.</summary>
    public override string ToString() => $"{Action} on {HostName}";
}
