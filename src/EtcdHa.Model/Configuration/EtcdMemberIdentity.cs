namespace EtcdHa;

/// <summary>The IDs and URLs that a member will have, computed from the topology before the member exists.</summary>
public sealed record EtcdMemberIdentity : EtcdMemberResult
{
    /// <summary>
    /// The member ID in lower-case hex without padding, as etcdctl prints it; null if the initial-cluster-token has not been generated yet.
    /// A member that is added to a running cluster gets a different ID, which cannot be predicted.
    /// </summary>
    public string? MemberId { get; init; }

    /// <summary>
    /// The ID of the cluster that these members bootstrap, in lower-case hex without padding; null if the initial-cluster-token has not
    /// been generated yet.
    /// </summary>
    public string? ClusterId { get; init; }

    /// <summary>The URL that peers use to reach the member.</summary>
    public required string PeerUrl { get; init; }

    /// <summary>The URL that clients use to reach the member.</summary>
    public required string ClientUrl { get; init; }

    /// <summary>The URL for the kubelet's probes and for monitoring. By default, it is reachable only from the host itself.</summary>
    public required string MetricsUrl { get; init; }

    /// <summary>The image in the member's manifest.</summary>
    public required string Image { get; init; }
}
