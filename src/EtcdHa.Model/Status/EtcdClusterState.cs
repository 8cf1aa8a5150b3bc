namespace EtcdHa;

/// <summary>How a cluster is, by the arithmetic of its quorum: of n members that vote, n / 2 + 1 must serve. The gravest is the last, so
/// that clusters sort by it.</summary>
public enum EtcdClusterState
{
    /// <summary>Every member serves, one more may fail, and nothing else is wrong.</summary>
    Ok,

    /// <summary>One more member may fail, but something is not as it should be; the reason says what.</summary>
    Degraded,

    /// <summary>It answers, but one more loss stops it, or an alarm has stopped its writes already. A cluster of one or two members always
    /// is.</summary>
    AtRisk,

    /// <summary>Whether it answers could not be told, or not in time, or another cluster answered.</summary>
    Unknown,

    /// <summary>It does not answer: too few members serve, or one that was reached has no leader and no other serves.</summary>
    NoQuorum,
}
