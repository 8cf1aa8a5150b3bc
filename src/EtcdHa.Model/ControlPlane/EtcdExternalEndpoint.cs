namespace EtcdHa;

/// <summary>
/// One result of comparing the etcd endpoints of a Kubernetes control plane with the topology's members. The object describes either a
/// configured endpoint, or a member that is missing from the configuration. The object has no <c>Member</c> property, so piping it to
/// another cmdlet selects the whole cluster instead of one member.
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
    /// The etcd URL that is configured in the Kubernetes control plane. If this object reports an etcd member that is missing from the
    /// control plane's configuration, the value is that member's client URL.
    /// </summary>
    public required string Endpoint { get; init; }

    /// <summary>The member that the endpoint belongs to; null if it matches no member of the topology.</summary>
    public EtcdMember? EndpointMember { get; init; }

    /// <summary>The result of comparing the control plane's etcd endpoint with the members of the topology.</summary>
    public EtcdExternalState State { get; init; }

    /// <summary>Returns the endpoint and its state.</summary>
    public override string ToString() => $"{Endpoint}: {State}";
}
