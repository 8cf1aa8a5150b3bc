namespace EtcdHa;

/// <summary>The kind of change that was made to a file, directory or systemd unit.</summary>
public enum EtcdChange
{
    /// <summary>The file, directory or systemd unit was already in the desired state. Nothing was written.</summary>
    Unchanged,

    /// <summary>The file or directory did not exist and was created.</summary>
    Created,

    /// <summary>The file or directory differed from the desired state and was updated.</summary>
    Updated,

    /// <summary>The file or directory was removed.</summary>
    Removed,

    /// <summary>The file or directory was renamed in place, with a timestamp. Nothing was deleted.</summary>
    MovedAside,

    /// <summary>A systemd unit was restarted.</summary>
    Restarted,
}
