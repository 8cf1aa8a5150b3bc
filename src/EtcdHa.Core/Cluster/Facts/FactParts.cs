namespace EtcdHa.Core.Cluster.Facts;

/// <summary>The parts of the <see cref="ClusterFacts"/> that a caller needs. The staging folder is always read.</summary>
[Flags]
internal enum FactParts
{
    None = 0,

    /// <summary>etcd's processes, manifest, data and certificates on each host, and the member list of the etcd that runs there.</summary>
    Hosts = 1 << 0,

    /// <summary>The health of every member, also of those whose hosts are down. Such a member costs a timeout.</summary>
    Quorum = 1 << 1,

    /// <summary>The hashes of the members' data. Each member reads all of its keys.</summary>
    Comparison = 1 << 2,

    UidKeys = 1 << 3,

    /// <summary>The log and the database of each unhealthy member.</summary>
    Faults = 1 << 4,

    /// <summary>The free disk space of each host, and the size of an unfinished restore's files.</summary>
    DiskSpace = 1 << 5,

    /// <summary>The kubelet and the container runtimes of each host.</summary>
    Kubelet = 1 << 6,

    /// <summary>Whether etcd's log on each host shows damaged data.</summary>
    Damage = 1 << 7,

    /// <summary>The other etcd databases on each host.</summary>
    Copies = 1 << 8,

    /// <summary>What etcd's data says about Kubernetes.</summary>
    Kubernetes = 1 << 9,

    /// <summary>The Kubernetes certificates on the node of each stacked member.</summary>
    Nodes = 1 << 10,

    /// <summary>What the reachable hosts observe of the unreachable members.</summary>
    Unreachable = 1 << 11,

    /// <summary>No fact. Begins the waits for a leader and for silent members, which the caller's own checks will need.</summary>
    OutageWaits = 1 << 12,
}
