namespace EtcdHa;

/// <summary>The base type of the objects that report what a cmdlet changed on one member's host.</summary>
public abstract record EtcdHostResult : EtcdMemberResult
{
    /// <summary>The SSH target of the member's host.</summary>
    public required string HostName { get; init; }

    /// <summary>The overall change, combined from the <see cref="Steps"/>.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>The steps on the host, in the order in which they ran.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>How many of the <see cref="Steps"/> changed something on the host.</summary>
    public int Changed => Steps.Count(s => s.Change != EtcdChange.Unchanged);

    /// <summary>How long the work on the host took, from opening the SSH connection until the host's last response.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Returns the member name and the status.</summary>
    public sealed override string ToString() => $"{Member}: {Status}";
}
