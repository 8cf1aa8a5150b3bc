namespace EtcdHa;

/// <summary>
/// An etcd endpoint or a client file in a control plane's configuration, or a member that is missing from it. This type has no
/// <c>Member</c> property, so piping it to another cmdlet selects the whole cluster.
/// </summary>
public sealed record EtcdExternalEndpoint : ICompactJson, IEtcdTestResult
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The SSH target that was inspected; null for a file on the workstation.</summary>
    public string? HostName { get; init; }

    /// <summary>Where the endpoint is configured.</summary>
    public required EtcdExternalSource Source { get; init; }

    /// <summary>The configured URL, the client URL of the missing member, or the fields that name a client file.</summary>
    public required string Endpoint { get; init; }

    /// <summary>The member that the endpoint belongs to; null if it matches no member of the topology.</summary>
    public EtcdMember? EndpointMember { get; init; }

    /// <summary>The result of comparing the endpoint with the topology.</summary>
    public EtcdExternalState State { get; init; }

    /// <summary>The problem of a client file, or the URL that a wrong endpoint should have; otherwise null.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether the state is Ok.</summary>
    public bool Passed => State == EtcdExternalState.Ok;

    /// <summary>Returns the endpoint and its state.</summary>
    public override string ToString() => Reason is null ? $"{Endpoint}: {State}" : $"{Endpoint}: {State} ({Reason})";
}
