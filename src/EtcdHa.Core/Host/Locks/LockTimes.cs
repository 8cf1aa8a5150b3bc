namespace EtcdHa.Core.Host.Locks;

/// <summary>The timing of a host lock. Expiry is measured in seconds of host uptime, so setting the clock cannot expire a lock.</summary>
/// <param name="Heartbeat">The interval between two heartbeats.</param>
/// <param name="Expiry">The time after the last heartbeat at which another run may take over the lock.</param>
internal sealed record LockTimes(TimeSpan Heartbeat, TimeSpan Expiry)
{
    /// <summary>
    /// The default timing, which tolerates three lost heartbeats. Another workstation waits at most 40 s for an abandoned lock.
    /// </summary>
    public static LockTimes Default { get; } = new(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(40));
}
