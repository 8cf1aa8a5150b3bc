namespace EtcdHa;

/// <summary>The base type of the objects that report what a cmdlet changed on one member's host.</summary>
public abstract record EtcdHostResult : EtcdMemberResult
{
    /// <summary>The SSH target of the member's host.</summary>
    public required string HostName { get; init; }

    /// <summary>
    /// The overall change that was made to the host, combined from all entries in <see cref="Steps"/>. The value is
    /// <see cref="EtcdChange.Unchanged"/> if nothing on the host changed.
    /// </summary>
    public required EtcdChange Status { get; init; }

    /// <summary>The individual actions on the host, such as writing a file, in the order in which they ran.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>How many of the <see cref="Steps"/> changed something on the host.</summary>
    public int Changed => Steps.Count(s => s.Change != EtcdChange.Unchanged);

    /// <summary>
    /// How long the cmdlet worked on this host, measured from the opening of the SSH connection to the host's last response.
    /// </summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>
    /// Returns the member name and the overall change to the member's host (<see cref="Status"/>). Derived types use the same format.
    /// </summary>
    public sealed override string ToString() => $"{Member}: {Status}";
}
