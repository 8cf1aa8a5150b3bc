namespace EtcdHa;

/// <summary>One endpoint of etcd that a control plane was told of, or should be. It names no <c>Member</c>: piped into the next cmdlet it
/// means the whole cluster.</summary>
public sealed record EtcdExternalEndpoint
{
    /// <summary>The whole topology.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The SSH target that was looked at; null: a file on the workstation.</summary>
    public string? HostName { get; init; }

    /// <summary>Who was told.</summary>
    public required EtcdExternalSource Source { get; init; }

    /// <summary>The URL as it was found; of one that is missing, as it should be.</summary>
    public required string Endpoint { get; init; }

    /// <summary>Whose endpoint it is; null: none of the topology's members.</summary>
    public EtcdMember? EndpointOf { get; init; }

    /// <summary>Whether it is right.</summary>
    public EtcdExternalState State { get; init; }

    /// <summary>Endpoint and state.</summary>
    public override string ToString() => $"{Endpoint}: {State}";
}
