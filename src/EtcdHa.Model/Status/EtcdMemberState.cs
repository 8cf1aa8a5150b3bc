namespace EtcdHa;

/// <summary>How a member of a cluster, or of its topology, is: each state has its own cmdlet that mends it.</summary>
public enum EtcdMemberState
{
    /// <summary>It could not be asked.</summary>
    Unknown,

    /// <summary>It votes, and answers with the quorum behind it.</summary>
    Serving,

    /// <summary>It joined half: a learner that copies the data, or has it, and was not given its vote.</summary>
    Learning,

    /// <summary>Stop-EtcdMember stopped it, and it has its data.</summary>
    Stopped,

    /// <summary>It joined half: the cluster counts it, and nothing on its host starts it.</summary>
    NotStarted,

    /// <summary>It joined half: its host starts it, and it has never come up.</summary>
    FailsToJoin,

    /// <summary>It has its data and does not serve.</summary>
    Down,

    /// <summary>Its data is gone, damaged or another member's: it cannot come back with it.</summary>
    DataLost,

    /// <summary>Its data is on a file system that is not mounted, or in another directory than the topology's. Do not repair it.</summary>
    DataUnavailable,

    /// <summary>The cluster does not have it any more; its host still has its data.</summary>
    Removed,

    /// <summary>The topology has it, and the cluster does not.</summary>
    NotAdded,

    /// <summary>The cluster has it, and the topology does not.</summary>
    NotInTopology,
}
