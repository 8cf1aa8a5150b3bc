namespace EtcdHa;

/// <summary>The kind of change that a step made.</summary>
public enum EtcdChange
{
    /// <summary>The target was already in the desired state. Nothing was written.</summary>
    Unchanged,

    /// <summary>The target did not exist and was created.</summary>
    Created,

    /// <summary>The target differed from the desired state and was replaced.</summary>
    Updated,

    /// <summary>The target was removed.</summary>
    Removed,

    /// <summary>The target was renamed with a timestamp in the same directory. Nothing was deleted.</summary>
    MovedAside,

    /// <summary>A systemd unit was restarted.</summary>
    Restarted,
}
