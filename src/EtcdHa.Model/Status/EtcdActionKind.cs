namespace EtcdHa;

/// <summary>What an action does, whether it is a cmdlet or a manual task.</summary>
public enum EtcdActionKind
{
    /// <summary>Changes a setting, a file or a host in another way.</summary>
    Fix,

    /// <summary>Finds out more, and changes nothing on the hosts.</summary>
    Inspect,

    /// <summary>Makes an unreachable host reachable.</summary>
    Reconnect,

    /// <summary>Updates the topology and the staging folder from the hosts.</summary>
    Refresh,

    /// <summary>Starts or restarts etcd, or removes what keeps it from starting.</summary>
    Start,

    /// <summary>Stops etcd.</summary>
    Stop,

    /// <summary>Takes a backup.</summary>
    Backup,

    /// <summary>Downloads, decrypts or salvages a copy of the data, so that a restore can use it.</summary>
    FetchCopy,

    /// <summary>Accepts the data that the cluster serves after a loss or a rollback.</summary>
    KeepData,

    /// <summary>Replaces a member's data with that of the other members.</summary>
    Repair,

    /// <summary>Removes a member.</summary>
    Remove,

    /// <summary>Replaces the cluster's data with a copy.</summary>
    Restore,
}
