namespace EtcdHa;

/// <summary>
/// The result of updating and verifying the etcd endpoints of a control plane. This type has no <c>Member</c> property, so piping it to
/// another cmdlet selects the whole cluster.
/// </summary>
public sealed record EtcdExternalConfigUpdate : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The SSH target of the control plane host.</summary>
    public required string HostName { get; init; }

    /// <summary>The configuration that was updated.</summary>
    public required EtcdExternalSource Source { get; init; }

    /// <summary>The endpoints before the update.</summary>
    public required IReadOnlyList<string> OldEndpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>The endpoints after the update.</summary>
    public required IReadOnlyList<string> Endpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>The combined result of all steps.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>All steps, in the order in which they ran.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>The time from connecting to the host until its last response.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Returns the host, the source and the status.</summary>
    public override string ToString() => $"{HostName}: {Source}: {Status}";
}
