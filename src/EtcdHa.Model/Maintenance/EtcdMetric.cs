namespace EtcdHa;

/// <summary>A metric that indicates the health of a member.</summary>
public enum EtcdMetric
{
    /// <summary>The 99th percentile of the write-ahead log (WAL) fsync duration.</summary>
    WalFsync,

    /// <summary>The 99th percentile of the backend commit duration.</summary>
    BackendCommit,

    /// <summary>The 99th percentile of the round-trip time to another member.</summary>
    PeerRoundTrip,

    /// <summary>The number of leader changes.</summary>
    LeaderChanges,

    /// <summary>The number of failed proposals (writes).</summary>
    ProposalsFailed,

    /// <summary>The number of proposals (writes) that are currently pending.</summary>
    ProposalsPending,

    /// <summary>The number of requests that took too long to apply.</summary>
    SlowApplies,

    /// <summary>The size of the database file as a percentage of its quota.</summary>
    DatabaseSize,
}
