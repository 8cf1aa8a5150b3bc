namespace EtcdHa;

/// <summary>The Raft role of a member.</summary>
public enum EtcdMemberRole
{
    /// <summary>A voting member that follows the leader.</summary>
    Follower,

    /// <summary>The voting member that leads the cluster.</summary>
    Leader,

    /// <summary>A member that replicates the data but does not vote.</summary>
    Learner,
}
