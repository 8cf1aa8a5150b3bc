namespace EtcdHa;

/// <summary>A method of recovering a cluster. The values are listed from the least to the most data loss.</summary>
public enum EtcdRecoveryMethod
{
    /// <summary>Start the members' hosts, kubelets and etcd processes again, if their data may still be intact.</summary>
    Start,

    /// <summary>Stop a member whose data is unavailable or lost, so that it cannot vote, or its disk can be mounted again.</summary>
    Stop,

    /// <summary>Replace a member's data with a copy from the healthy members: <c>Repair-EtcdMember</c>.</summary>
    Repair,

    /// <summary>Re-create the cluster from the data of one surviving member: <c>Restore-EtcdCluster -FromMember</c>.</summary>
    RestoreFromMember,

    /// <summary>Re-create the cluster from a snapshot: <c>Restore-EtcdCluster -BackupPath</c>.</summary>
    RestoreFromSnapshot,

    /// <summary>No data is available to recover from.</summary>
    None,
}
