namespace EtcdHa;

/// <summary>A figure by which a member's health is judged.</summary>
public enum EtcdMetric
{
    /// <summary>Time in which 99 of 100 entries of the log are on the disk.</summary>
    LogSync,

    /// <summary>Time in which 99 of 100 batches are in the database.</summary>
    DatabaseCommit,

    /// <summary>Time in which 99 of 100 messages go to another member and back.</summary>
    PeerRoundTrip,

    /// <summary>How often the leader changed.</summary>
    LeaderChanges,

    /// <summary>Writes that failed.</summary>
    ProposalsFailed,

    /// <summary>Writes that wait now.</summary>
    ProposalsPending,

    /// <summary>Requests that took too long.</summary>
    SlowApplies,

    /// <summary>Size of the database file, of its quota.</summary>
    DatabaseSize,
}
