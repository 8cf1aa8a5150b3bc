namespace EtcdHa;

/// <summary>
/// An etcd endpoint that is in a control plane's configuration or is missing from it. This type has no <c>Member</c> property, so piping it
/// to another cmdlet selects the whole cluster.
/// </summary>
public sealed record EtcdExternalEndpoint : ICompactJson
{
    /// <summary>The topology of the cluster.</summary>
    public required EtcdTopology Topology { get; init; }

    /// <summary>The SSH target that was inspected; null for a file on the workstation.</summary>
    public string? HostName { get; init; }

    /// <summary>
    /// Where the etcd endpoint is configured: in the API server's manifest, in its running process, or in kubeadm's ClusterConfiguration.
    /// </summary>
    public required EtcdExternalSource Source { get; init; }

    /// <summary>
    /// The etcd URL in the control plane's configuration. If a member is missing from that configuration, this is the member's client URL.
    /// </summary>
    public required string Endpoint { get; init; }

    /// <summary>The member that the endpoint belongs to; null if it matches no member of the topology.</summary>
    public EtcdMember? EndpointMember { get; init; }

    /// <summary>Whether the configured etcd endpoint matches a member of the topology, and if not, how it differs.</summary>
    public EtcdExternalState State { get; init; }

    /// <summary>Returns the endpoint and its state.</summary>
    public override string ToString() => $"{Endpoint}: {State}";
}
