namespace EtcdHa;

/// <summary>
/// Specifies what an installation does if a host has no etcd installed, but still has the data directory of a previous member.
/// </summary>
public enum EtcdStaleData
{
    /// <summary>
    /// Report an error if the host already has an etcd data directory, unless EtcdHa can confirm that the data belongs to the member being
    /// installed. The error message identifies the member and cluster that the data belongs to.
    /// </summary>
    Refuse,

    /// <summary>
    /// Rename an existing etcd data directory by adding a timestamp to its name. The directory stays on the same file system, and nothing
    /// is deleted. A directory that is known to belong to the member being installed is not renamed.
    /// </summary>
    MoveAside,

    /// <summary>
    /// Reuse an existing etcd data directory if its member ID and cluster ID match the topology. Report an error if the IDs do not match.
    /// Only the IDs are compared, so data from an earlier cluster with the same IDs is also reused.
    /// </summary>
    Adopt,
}
