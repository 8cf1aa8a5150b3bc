namespace EtcdHa;

/// <summary>What a member is to its cluster.</summary>
public enum EtcdMemberRole
{
    /// <summary>It votes.</summary>
    Follower,

    /// <summary>It votes and leads.</summary>
    Leader,

    /// <summary>It copies the data and does not vote.</summary>
    Learner,
}
