namespace EtcdHa;

/// <summary>The current or final state of a run.</summary>
public enum EtcdRunState
{
    /// <summary>The run holds the lock and has sent a recent heartbeat.</summary>
    Running,

    /// <summary>The run finished, and every step that it started succeeded.</summary>
    Completed,

    /// <summary>The run exited after a failed step, or between steps before its work was complete.</summary>
    Failed,

    /// <summary>The run was cancelled during a step, for example with Ctrl+C, and exited cleanly.</summary>
    Stopped,

    /// <summary>The run never finished, because the workstation failed, the connection was lost, or the host restarted.</summary>
    Interrupted,
}
