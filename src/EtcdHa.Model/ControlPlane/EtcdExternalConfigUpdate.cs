namespace EtcdHa;

/// <summary>A control plane that was told where etcd's members are, and seen to use them. It names no <c>Member</c>: piped into the next
/// cmdlet it means the whole cluster.</summary>
public sealed record EtcdExternalConfigUpdate
{
    /// <summary>The whole topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The staging folder on the workstation, absolute.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The SSH target that was worked on.</summary>
    public required string HostName { get; init; }

    /// <summary>Who was told.</summary>
    public required EtcdExternalSource Source { get; init; }

    /// <summary>The endpoints it had.</summary>
    public required IReadOnlyList<string> OldEndpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>The endpoints it has.</summary>
    public required IReadOnlyList<string> Endpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>What the steps together did.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>Every step, in the order it was taken.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>Time from connecting to the last answer.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Host and what was done.</summary>
    public override string ToString() => $"{HostName}: {Source}: {Status}";
}
