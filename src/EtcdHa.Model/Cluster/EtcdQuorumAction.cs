namespace EtcdHa;

/// <summary>An action on a member that can affect quorum.</summary>
public enum EtcdQuorumAction
{
    /// <summary>Restart the member. It is briefly unavailable.</summary>
    Restart,

    /// <summary>Stop the member. It still counts toward the cluster size.</summary>
    Stop,

    /// <summary>Add a member, either as a voter or as a learner that is promoted later.</summary>
    Add,

    /// <summary>Remove the member, which reduces the cluster size by one.</summary>
    Remove,

    /// <summary>Make a learner a voting member, after the learner has caught up with the cluster's data.</summary>
    Promote,

    /// <summary>
    /// Defragment the member's database. The member is unavailable during defragmentation, and all other members must be healthy.
    /// </summary>
    Defragment,
}
