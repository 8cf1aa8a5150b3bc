namespace EtcdHa;

/// <summary>The result of changing the host of one member.</summary>
public abstract record EtcdHostResult : EtcdMemberResult
{
    /// <summary>The SSH target the step used.</summary>
    public required string HostName { get; init; }

    /// <summary>The combined result of all steps; <see cref="EtcdChange.Unchanged"/> if no step changed anything.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>All steps, in the order in which they ran.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>How many steps changed something.</summary>
    public int Changed => Steps.Count(s => s.Change != EtcdChange.Unchanged);

    /// <summary>The time from connecting to the host until its last response.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Returns the member name and the status. Derived types use the same format.</summary>
    public sealed override string ToString() => $"{Member}: {Status}";
}
