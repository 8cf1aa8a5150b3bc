namespace EtcdHa;

/// <summary>The reason why the quorum guard allows or denies an action.</summary>
public enum EtcdQuorumReason
{
    /// <summary>The action is allowed, because enough other members are healthy to keep the quorum.</summary>
    EnoughHealthyMembers,

    /// <summary>etcd is not running on any host, so the action disrupts nothing.</summary>
    ClusterNotRunning,

    /// <summary>The member does not vote: it is a learner or is not in the cluster.</summary>
    NonVotingMember,

    /// <summary>Quorum is already lost, so the action cannot make things worse.</summary>
    QuorumAlreadyLost,

    /// <summary>The action is denied, because too few of the other members would be healthy.</summary>
    TooFewHealthyMembers,

    /// <summary>No member returned the member list.</summary>
    MembersUnknown,

    /// <summary>Some members could not be queried, and quorum may depend on them.</summary>
    StateUnknown,

    /// <summary>The members do not agree on a leader and its term.</summary>
    NoStableLeader,

    /// <summary>The action is denied, because the cluster has not yet stayed healthy for the required time.</summary>
    NotStable,

    /// <summary>The kubelet is not running on the host, so etcd would not stop or start.</summary>
    KubeletDown,

    /// <summary>More than one etcd process is running on the host.</summary>
    MultipleEtcdProcesses,

    /// <summary>A member's data is corrupt (alarm CORRUPT).</summary>
    DataCorrupt,

    /// <summary>
    /// Starting a member with its current host configuration is unsafe, for example because its manifest has --force-new-cluster.
    /// </summary>
    UnsafeNextStart,
}
