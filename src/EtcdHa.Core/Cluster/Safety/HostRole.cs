namespace EtcdHa.Core.Cluster.Safety;

/// <summary>How a host is related to the topology's cluster.</summary>
internal enum HostRole
{
    /// <summary>The host has etcd data that belongs to the topology's cluster.</summary>
    Member,

    /// <summary>The host has no readable etcd data.</summary>
    Empty,

    /// <summary>
    /// The host has leftover etcd data. The data has a different cluster ID than this cluster, but no other cluster is using the host. This
    /// can happen after a restore from a snapshot, which changes the cluster ID. A host that was unreachable during the restore still has
    /// data with the old cluster ID.
    /// </summary>
    Leftover,

    /// <summary>The host belongs to another cluster.</summary>
    Foreign,

    /// <summary>
    /// EtcdHa did not inspect the etcd data on the host, because etcd there does not use the data directory that the topology specifies.
    /// </summary>
    Unknown,
}
