namespace EtcdHa;

/// <summary>The reason why the quorum guard allows or denies an action.</summary>
public enum EtcdQuorumReason
{
    /// <summary>Allowed: enough other members are healthy to keep the quorum.</summary>
    EnoughHealthyMembers,

    /// <summary>Allowed: etcd is not running on any host.</summary>
    ClusterNotRunning,

    /// <summary>Allowed: the member is a learner or is not in the cluster.</summary>
    NonVotingMember,

    /// <summary>Allowed: the cluster has already lost its quorum.</summary>
    QuorumAlreadyLost,

    /// <summary>Blocked: too few of the other members would be healthy.</summary>
    TooFewHealthyMembers,

    /// <summary>Blocked: the member list could not be read from any member.</summary>
    MembersUnknown,

    /// <summary>Blocked: some members could not be queried, and the quorum may depend on them.</summary>
    StateUnknown,

    /// <summary>Blocked: the members do not agree on the leader and the Raft term.</summary>
    NoStableLeader,

    /// <summary>Blocked: the cluster has not been healthy for long enough.</summary>
    NotStable,

    /// <summary>Blocked: the kubelet is not running, so it cannot stop or start etcd.</summary>
    KubeletDown,

    /// <summary>Blocked: more than one etcd process is running on the host.</summary>
    MultipleEtcdProcesses,

    /// <summary>Blocked: etcd has a CORRUPT alarm.</summary>
    DataCorrupt,

    /// <summary>Blocked: the configuration on the host is unsafe to start, such as a manifest with --force-new-cluster.</summary>
    UnsafeNextStart,
}
