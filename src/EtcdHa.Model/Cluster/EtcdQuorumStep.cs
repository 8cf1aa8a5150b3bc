namespace EtcdHa;

/// <summary>An action on a member that can affect quorum.</summary>
public enum EtcdQuorumStep
{
    /// <summary>Restart the member. It is briefly unavailable.</summary>
    Restart,

    /// <summary>Stop the member. It still counts toward the cluster size.</summary>
    Stop,

    /// <summary>Add a member, either directly or as a learner first.</summary>
    Add,

    /// <summary>Remove the member, which reduces the cluster size by one.</summary>
    Remove,

    /// <summary>Promote a learner that has caught up to a voting member.</summary>
    Promote,

    /// <summary>
    /// Defragment the member's database. The member is unavailable during defragmentation, and all other members must be healthy.
    /// </summary>
    Defragment,
}
