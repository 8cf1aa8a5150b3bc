namespace EtcdHa;

/// <summary>What is to be done to a member, as far as the quorum is concerned.</summary>
public enum EtcdQuorumStep
{
    /// <summary>It restarts: away for a moment, then back.</summary>
    Restart,

    /// <summary>It ends and stays away; the cluster goes on counting it.</summary>
    Stop,

    /// <summary>A member is added; as a learner first, too.</summary>
    Add,

    /// <summary>It leaves the cluster, which then counts one less.</summary>
    Remove,

    /// <summary>A learner that keeps up gets a vote.</summary>
    Promote,

    /// <summary>Its database is defragmented: it answers nobody meanwhile. All others must serve.</summary>
    Defragment,
}
