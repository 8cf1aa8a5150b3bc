namespace EtcdHa.Core.Cluster.Facts;

/// <summary>How a host is related to the topology's cluster.</summary>
internal enum HostRole
{
    /// <summary>The host has etcd data that belongs to the topology's cluster.</summary>
    Member,

    /// <summary>The host has no readable etcd data.</summary>
    Empty,

    /// <summary>
    /// The host has data with another cluster ID, but no other cluster uses the host. For example, it was unreachable during a restore.
    /// </summary>
    Leftover,

    /// <summary>The host belongs to another cluster.</summary>
    Foreign,

    /// <summary>The data was not inspected, because etcd on the host does not use the topology's data directory.</summary>
    Unknown,
}
