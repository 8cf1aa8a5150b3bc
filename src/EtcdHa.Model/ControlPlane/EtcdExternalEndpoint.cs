namespace EtcdHa;

/// <summary>
/// One row in the comparison of a Kubernetes control plane's etcd endpoints with the topology's members. A row describes either a
/// configured endpoint or a member that is missing from the configuration. If you pipe a row to another cmdlet, that cmdlet works on the
/// whole cluster, because the row has no <c>Member</c> property.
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
    /// The etcd URL that the control plane is configured to use. If this object reports a member that is missing from the control plane's
    /// configuration, the value is that member's client URL.
    /// </summary>
    public required string Endpoint { get; init; }

    /// <summary>The member that the endpoint belongs to; null if it matches no member of the topology.</summary>
    public EtcdMember? EndpointMember { get; init; }

    /// <summary>Whether the configured etcd endpoint matches a member of the topology, and if not, how it differs.</summary>
    public EtcdExternalState State { get; init; }

    /// <summary>Returns the endpoint and its state.</summary>
    public override string ToString() => $"{Endpoint}: {State}";
}
