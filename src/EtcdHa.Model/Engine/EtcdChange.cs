namespace EtcdHa;

/// <summary>The kind of change that was made to a file, directory or systemd unit.</summary>
public enum EtcdChange
{
    /// <summary>The item was already in the desired state. Nothing was written.</summary>
    Unchanged,

    /// <summary>The item did not exist and was created.</summary>
    Created,

    /// <summary>The item differed from the desired state and was replaced.</summary>
    Updated,

    /// <summary>The item was removed.</summary>
    Removed,

    /// <summary>The file or directory was renamed with a timestamp in the same directory. Nothing was deleted.</summary>
    MovedAside,

    /// <summary>A systemd unit was restarted.</summary>
    Restarted,
}
