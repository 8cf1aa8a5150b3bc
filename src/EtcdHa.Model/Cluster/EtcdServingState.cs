namespace EtcdHa;

/// <summary>Whether a member serves client requests.</summary>
public enum EtcdServingState
{
    /// <summary>The member could not be queried, so it may or may not be healthy.</summary>
    Unknown,

    /// <summary>The member answers linearizable reads, which shows that it has quorum.</summary>
    Serving,

    /// <summary>The member is known to be unhealthy: etcd is not running, or it reports that it has no leader.</summary>
    NotServing,
}
