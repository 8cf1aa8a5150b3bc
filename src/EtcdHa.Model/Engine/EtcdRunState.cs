namespace EtcdHa;

/// <summary>The current or final state of one execution of a cmdlet, according to its journal.</summary>
public enum EtcdRunState
{
    /// <summary>The command holds its lock and has recently renewed it.</summary>
    Running,

    /// <summary>The command finished, and every action that it started succeeded.</summary>
    Completed,

    /// <summary>The command exited after a failed action, or between actions before its work was complete.</summary>
    Failed,

    /// <summary>The command was cancelled during an action, for example with Ctrl+C, and exited cleanly.</summary>
    Stopped,

    /// <summary>The command never finished, because the workstation failed, the connection was lost, or the host restarted.</summary>
    Interrupted,
}
