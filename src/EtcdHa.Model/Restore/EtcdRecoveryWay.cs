namespace EtcdHa;

/// <summary>How a cluster gets back what it lost; the first loses least.</summary>
public enum EtcdRecoveryWay
{
    /// <summary>Bring the members' hosts, kubelets and etcds up again: their data is there, or may be.</summary>
    Start,

    /// <summary>Let a member copy its data from the others, which serve: <c>Repair-EtcdMember</c>.</summary>
    Repair,

    /// <summary>Make the cluster anew of the data one member still has: <c>Restore-EtcdCluster -FromMember</c>.</summary>
    RestoreFromMember,

    /// <summary>Make the cluster anew of a snapshot: <c>Restore-EtcdCluster -Snapshot</c>.</summary>
    RestoreFromSnapshot,

    /// <summary>Nothing is there to go by.</summary>
    None,
}
