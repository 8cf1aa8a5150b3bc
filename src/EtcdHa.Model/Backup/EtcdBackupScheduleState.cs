namespace EtcdHa;

/// <summary>The state of scheduled backups, in order of increasing severity.</summary>
public enum EtcdBackupScheduleState
{
    /// <summary>The newest backup is no older than twice the backup interval, and every host is ready to take the next backup.</summary>
    Ok,

    /// <summary>The state of the scheduled backups is unknown, because a host could not be inspected.</summary>
    Unknown,

    /// <summary>
    /// The cluster's history has a break, so the new backups may lack data that the earlier ones have. They are still taken and copied.
    /// </summary>
    TimelineBreak,

    /// <summary>A host could not copy a backup to other storage, or lacks something that it needs for the next copy.</summary>
    CopyFailing,

    /// <summary>The last backup attempt on a host failed.</summary>
    Failing,

    /// <summary>No backup exists, or the newest backup is older than twice the backup interval.</summary>
    Stale,

    /// <summary>The backup timer is missing or not running on at least one host.</summary>
    Missing,
}
