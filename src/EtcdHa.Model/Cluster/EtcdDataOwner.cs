namespace EtcdHa;

/// <summary>The owner of the data directory on a member's host.</summary>
public enum EtcdDataOwner
{
    /// <summary>The directory does not exist or contains no member data.</summary>
    None,

    /// <summary>The cluster ID and the member ID match the IDs computed from the topology.</summary>
    ThisMember,

    /// <summary>
    /// The data belongs to this cluster, but its member ID differs from the computed one. Either the member joined after the bootstrap, or
    /// the data belongs to another member.
    /// </summary>
    ThisCluster,

    /// <summary>The data belongs to a different cluster.</summary>
    AnotherCluster,

    /// <summary>
    /// The write-ahead log is unreadable, or the topology has no initial-cluster-token yet to compute the member ID from.
    /// </summary>
    Unknown,
}
