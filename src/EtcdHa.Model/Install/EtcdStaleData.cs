namespace EtcdHa;

/// <summary>How to handle a data directory that a previous member left on a host where no member is installed.</summary>
public enum EtcdStaleData
{
    /// <summary>
    /// Reuse the data only if it certainly belongs to this member. Otherwise, fail with an error that identifies the owner.
    /// </summary>
    Refuse,

    /// <summary>
    /// Rename the directory with a timestamp on the same file system, unless the data certainly belongs to this member. Nothing is deleted.
    /// </summary>
    MoveAside,

    /// <summary>
    /// Reuse the data if its member ID and cluster ID match the topology, even if an older cluster could have the same IDs. Other data
    /// causes an error.
    /// </summary>
    Adopt,
}
