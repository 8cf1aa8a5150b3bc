namespace EtcdHa;

/// <summary>How backups by schedule go, the gravest last.</summary>
public enum EtcdBackupScheduleState
{
    /// <summary>There is a backup of the last two periods, and every host is ready to take the next one.</summary>
    Ok,

    /// <summary>A host could not be looked at.</summary>
    Unknown,

    /// <summary>A host's last run failed.</summary>
    Failing,

    /// <summary>No backup is newer than two periods.</summary>
    Stale,

    /// <summary>A host has no running backup timer.</summary>
    Missing,
}
