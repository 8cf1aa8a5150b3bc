namespace EtcdHa;

/// <summary>The state of a run, according to its journal.</summary>
public enum EtcdRunState
{
    /// <summary>The command is still running: it holds its lock on the host and has recently renewed that lock.</summary>
    Running,

    /// <summary>The command finished, and every action that it started succeeded.</summary>
    Completed,

    /// <summary>An action on a host failed, or the command exited between two actions.</summary>
    Failed,

    /// <summary>The command was cancelled during an action, for example with Ctrl+C, and exited cleanly.</summary>
    Stopped,

    /// <summary>The command never finished, because the workstation failed, the connection was lost, or the host restarted.</summary>
    Interrupted,
}
