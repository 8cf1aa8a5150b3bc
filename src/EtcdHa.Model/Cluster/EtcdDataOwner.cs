namespace EtcdHa;

/// <summary>The member or cluster that a data directory on a host belongs to.</summary>
public enum EtcdDataOwner
{
    /// <summary>The etcd data directory does not exist or contains no member data.</summary>
    None,

    /// <summary>
    /// The etcd data directory belongs to this member: its cluster ID and member ID match the IDs computed from the topology.
    /// </summary>
    ThisMember,

    /// <summary>
    /// The etcd data directory belongs to this cluster, but its member ID differs from the ID computed from the topology. Either this
    /// member joined after the cluster was bootstrapped, or the directory belongs to another member.
    /// </summary>
    ThisCluster,

    /// <summary>The etcd data directory belongs to a different cluster than the topology describes.</summary>
    AnotherCluster,

    /// <summary>
    /// It is unknown which member the etcd data directory belongs to. Either the write-ahead log is unreadable, or the topology's
    /// initial-cluster-token has not been generated yet.
    /// </summary>
    Unknown,
}
