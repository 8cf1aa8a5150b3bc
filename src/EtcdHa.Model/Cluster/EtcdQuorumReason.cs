namespace EtcdHa;

/// <summary>Why a step may be taken, or not.</summary>
public enum EtcdQuorumReason
{
    /// <summary>Enough other members serve.</summary>
    OthersServe,

    /// <summary>No etcd runs on any host: there is nothing to disturb.</summary>
    NothingRuns,

    /// <summary>It does not vote: a learner, or no member of the cluster.</summary>
    DoesNotVote,

    /// <summary>The quorum is lost already; the step can only help.</summary>
    QuorumIsLost,

    /// <summary>Too few other members would serve.</summary>
    TooFewOthers,

    /// <summary>Who the members are could not be learned from any of them.</summary>
    MembersUnknown,

    /// <summary>Some members could not be asked, and they may be needed.</summary>
    StateUnknown,

    /// <summary>The members do not agree on a leader and its term.</summary>
    NoSteadyLeader,

    /// <summary>The cluster has not been right for long enough.</summary>
    NotSteady,

    /// <summary>The kubelet of the host does not run, so that etcd would neither end nor start.</summary>
    KubeletDown,

    /// <summary>More than one etcd runs on the host.</summary>
    SeveralEtcds,

    /// <summary>A member's data is corrupt (alarm CORRUPT).</summary>
    DataCorrupt,

    /// <summary>A member must not start as its host is now, for example because its manifest has --force-new-cluster.</summary>
    UnsafeNextStart,
}
