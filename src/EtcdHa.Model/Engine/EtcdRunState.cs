namespace EtcdHa;

/// <summary>The current or final state of one execution of a cmdlet, according to its journal.</summary>
public enum EtcdRunState
{
    /// <summary>The command is still running: it holds its lock on the host and has recently renewed that lock.</summary>
    Running,

    /// <summary>The command finished, and every action that it started succeeded.</summary>
    Completed,

    /// <summary>
    /// The command exited before its work was complete. Either one of its actions on a host failed, or the command exited after one action
    /// and before starting the next.
    /// </summary>
    Failed,

    /// <summary>The command was cancelled during an action, for example with Ctrl+C, and exited cleanly.</summary>
    Stopped,

    /// <summary>The command never finished, because the workstation failed, the connection was lost, or the host restarted.</summary>
    Interrupted,
}
