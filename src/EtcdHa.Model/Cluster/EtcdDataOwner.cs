namespace EtcdHa;

/// <summary>Identifies the owner of the etcd data directory that was found on a member's host.</summary>
public enum EtcdDataOwner
{
    /// <summary>The etcd data directory does not exist or contains no member data.</summary>
    None,

    /// <summary>
    /// The etcd data directory belongs to this member: its cluster ID and member ID match the IDs computed from the topology.
    /// </summary>
    ThisMember,

    /// <summary>
    /// The etcd data directory belongs to the topology's cluster, but not necessarily to this host's member. The member ID in the data
    /// differs from the ID that EtcdHa computes for the member from the topology. Either the member joined after the cluster was
    /// bootstrapped, or the data belongs to another member.
    /// </summary>
    ThisCluster,

    /// <summary>The etcd data directory belongs to a different cluster than the topology describes.</summary>
    AnotherCluster,

    /// <summary>
    /// EtcdHa cannot determine which member the etcd data directory belongs to. Either the write-ahead log is unreadable, or the expected
    /// member ID cannot be computed because the topology has no initial-cluster-token yet.
    /// </summary>
    Unknown,
}
