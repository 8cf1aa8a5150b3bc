namespace EtcdHa;

/// <summary>
/// The result of updating and verifying a control plane's etcd endpoints. This type has no <c>Member</c> property, so piping it to another
/// cmdlet selects the whole cluster.
/// </summary>
public sealed record EtcdExternalConfigUpdate : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The absolute path of the staging folder on the workstation.</summary>
    public required string StagingPath { get; init; }

    /// <summary>The SSH target of the control plane host.</summary>
    public required string HostName { get; init; }

    /// <summary>Where the endpoints were updated.</summary>
    public required EtcdExternalSource Source { get; init; }

    /// <summary>The endpoints before the update.</summary>
    public required IReadOnlyList<string> OldEndpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>The endpoints after the update.</summary>
    public required IReadOnlyList<string> Endpoints { get; init => field = IndexedList.Of(value); }

    /// <summary>The overall change, combined from the <see cref="Steps"/>.</summary>
    public required EtcdChange Status { get; init; }

    /// <summary>The steps on the host, in the order in which they ran.</summary>
    public required IReadOnlyList<EtcdStepResult> Steps { get; init => field = IndexedList.Of(value); }

    /// <summary>How long the work on the host took, from opening the SSH connection until the host's last response.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Returns a one-line summary with <see cref="HostName"/>, <see cref="Source"/> and <see cref="Status"/>.</summary>
    public override string ToString() => $"{HostName}: {Source}: {Status}";
}
