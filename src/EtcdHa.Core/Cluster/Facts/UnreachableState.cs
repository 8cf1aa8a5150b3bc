namespace EtcdHa.Core.Cluster.Facts;

/// <summary>What the reachable hosts observe of a member whose host the workstation cannot reach.</summary>
internal enum UnreachableState
{
    /// <summary>Its ports are closed or silent, or its etcd belongs to another cluster.</summary>
    Gone,

    /// <summary>No host could test its peer port.</summary>
    Unchecked,

    /// <summary>Its peer port or its client port accepts connections, but its cluster ID could not be read.</summary>
    Listening,

    /// <summary>Its etcd answers as this cluster.</summary>
    Answering,
}
