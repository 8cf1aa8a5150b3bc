namespace EtcdHa;

/// <summary>The reason why the quorum guard allows or denies an action.</summary>
public enum EtcdQuorumReason
{
    /// <summary>The action is allowed, because enough other members are healthy to keep the quorum.</summary>
    EnoughHealthyMembers,

    /// <summary>The quorum guard allows the action on the member, because etcd is not running on any host.</summary>
    ClusterNotRunning,

    /// <summary>The action on the member is allowed, because the member has no vote: it is a learner or is not in the cluster.</summary>
    NonVotingMember,

    /// <summary>The action on the member is allowed, because the cluster has already lost its quorum.</summary>
    QuorumAlreadyLost,

    /// <summary>The quorum guard denies the action on the member, because too few of the other members would be healthy.</summary>
    TooFewHealthyMembers,

    /// <summary>The action on the member is blocked, because etcd's member list could not be read from any member.</summary>
    MembersUnknown,

    /// <summary>The action on the member is blocked, because some members could not be queried and the quorum may depend on them.</summary>
    StateUnknown,

    /// <summary>The action on the member is blocked, because the members do not agree on the leader and the Raft term.</summary>
    NoStableLeader,

    /// <summary>The action on the member is blocked, because the cluster has not been healthy for long enough.</summary>
    NotStable,

    /// <summary>
    /// The action on the member is blocked, because the kubelet is not running on the host and so cannot stop or start etcd.
    /// </summary>
    KubeletDown,

    /// <summary>The action on the member is blocked, because more than one etcd process is running on the host.</summary>
    MultipleEtcdProcesses,

    /// <summary>The action is denied, because etcd's CORRUPT alarm reports that a member's data is corrupt.</summary>
    DataCorrupt,

    /// <summary>
    /// The action is denied, because starting a member with the current configuration on its host would be unsafe. For example, the
    /// member's manifest may contain --force-new-cluster.
    /// </summary>
    UnsafeNextStart,
}
