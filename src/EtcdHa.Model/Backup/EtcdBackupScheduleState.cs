namespace EtcdHa;

/// <summary>The state of scheduled backups, in order of increasing severity.</summary>
public enum EtcdBackupScheduleState
{
    /// <summary>A backup was taken within the last two intervals, and every host is ready to take the next backup.</summary>
    Ok,

    /// <summary>A host could not be inspected.</summary>
    Unknown,

    /// <summary>A host's last run failed.</summary>
    Failing,

    /// <summary>The newest backup is more than two intervals old, or no backup exists.</summary>
    Stale,

    /// <summary>A host has no running backup timer.</summary>
    Missing,
}
