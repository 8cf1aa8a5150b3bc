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

    /// <summary>The free disk space of each host, and the size of an unfinished restore's files.</summary>
    DiskSpace = 1 << 4,

    /// <summary>The manifest's certificate files and the lock of each host, and the log and database of each unhealthy member.</summary>
    Faults = 1 << 5,

    /// <summary>The certificates on the peer ports, the flags of the running members, and the connections between the followers.</summary>
    Peers = 1 << 6,

    BackupSchedule = 1 << 7,

    /// <summary>The API servers: their certificates, their answers, and their path to etcd.</summary>
    ControlPlane = 1 << 8,

    /// <summary>Which of a member's files exist on its host.</summary>
    Files = 1 << 9,

    /// <summary>The kubelet and the container runtimes of each host.</summary>
    Kubelet = 1 << 10,

    /// <summary>Whether etcd's log on each host shows damaged data.</summary>
    Restore = 1 << 11,

    /// <summary>The operating system, image digest and file checks of each host, and the changes that an installation would make.</summary>
    Drift = 1 << 12,

    /// <summary>The host checks and the connection tests for each member that is not healthy.</summary>
    Causes = 1 << 13,

    /// <summary>The other etcd databases on each host.</summary>
    Copies = 1 << 14,

    /// <summary>The last minutes of each member's log, and the metrics of a member that logs many warnings.</summary>
    RecentLog = 1 << 15,

    /// <summary>The state of each member, without the reasons behind it.</summary>
    Members = Hosts | Quorum | Comparison | Faults,

    /// <summary>Everything that a recovery depends on. Nothing gives advice with less.</summary>
    Diagnosis = Members | UidKeys | DiskSpace | Peers | Causes | Copies,

    Status = Diagnosis | BackupSchedule | ControlPlane | RecentLog,

    Detailed = Status | Kubelet | Drift,

    /// <summary>The parts that need an SSH login.</summary>
    OverSsh = Hosts | DiskSpace | Faults | BackupSchedule | ControlPlane | Files | Kubelet | Restore | Drift | Causes | Copies
        | RecentLog,
}
