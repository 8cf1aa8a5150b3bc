namespace EtcdHa;

/// <summary>
/// One row of a report that compares the etcd endpoints of a Kubernetes control plane with the topology's members. A row describes either
/// an endpoint in the control plane's configuration, or a member that is missing from that configuration. A row has no <c>Member</c>
/// property. If you pipe a row to another cmdlet, that cmdlet therefore works on the whole cluster, not on one member.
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
    /// An etcd URL from the Kubernetes control plane's configuration. If this object instead describes an etcd member that is missing from
    /// that configuration, the value is the missing member's client URL.
    /// </summary>
    public required string Endpoint { get; init; }

    /// <summary>The member that the endpoint belongs to; null if it matches no member of the topology.</summary>
    public EtcdMember? EndpointMember { get; init; }

    /// <summary>Whether the configured etcd endpoint matches a member of the topology, and if not, how it differs.</summary>
    public EtcdExternalState State { get; init; }

    /// <summary>Returns the endpoint and its state.</summary>
    public override string ToString() => $"{Endpoint}: {State}";
}
