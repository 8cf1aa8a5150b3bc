namespace EtcdHa.Core.Host.Locks;

/// <summary>The timing of a host lock. Expiry is measured in seconds of host uptime, so setting the clock cannot expire a lock.</summary>
/// <param name="Heartbeat">The interval between two heartbeats.</param>
/// <param name="Expiry">The time after the last heartbeat at which another command may take over the lock.</param>
internal sealed record LockTimes(TimeSpan Heartbeat, TimeSpan Expiry)
{
    /// <summary>
    /// The default lock timing, which tolerates three lost heartbeats. A lock that was abandoned expires after at most 40 s.
    /// </summary>
    public static LockTimes Default { get; } = new(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(40));
}
