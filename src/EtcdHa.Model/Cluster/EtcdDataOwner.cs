namespace EtcdHa;

/// <summary>The member or cluster that a data directory on a host belongs to.</summary>
public enum EtcdDataOwner
{
    /// <summary>The directory does not exist or contains no member data.</summary>
    None,

    /// <summary>The data belongs to this member: the cluster ID and member ID match the IDs computed from the topology.</summary>
    ThisMember,

    /// <summary>
    /// The data belongs to this cluster, but the member ID is not this member's bootstrap ID. Either the member was added later, or the
    /// data belongs to another member.
    /// </summary>
    ThisCluster,

    /// <summary>The data belongs to a different cluster than the topology describes.</summary>
    AnotherCluster,

    /// <summary>
    /// The owner is unknown: the write-ahead log is unreadable, or the topology's initial-cluster-token has not been generated yet.
    /// </summary>
    Unknown,
}
