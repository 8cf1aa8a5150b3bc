namespace EtcdHa;

/// <summary>How to handle a data directory that a previous member left on a host where no member is installed.</summary>
public enum EtcdStaleData
{
    /// <summary>
    /// Fail if a host has an existing etcd data directory, unless the data certainly belongs to the member being installed. The error
    /// identifies the member and cluster that the data belongs to.
    /// </summary>
    Refuse,

    /// <summary>
    /// Rename an existing etcd data directory by adding a timestamp to its name, unless the data certainly belongs to the member being
    /// installed. The directory stays on the same file system, and nothing is deleted.
    /// </summary>
    MoveAside,

    /// <summary>
    /// Reuse an existing etcd data directory if its member ID and cluster ID match the topology. The data is reused even if it could come
    /// from an older cluster with the same IDs. Data with other IDs causes an error.
    /// </summary>
    Adopt,
}
