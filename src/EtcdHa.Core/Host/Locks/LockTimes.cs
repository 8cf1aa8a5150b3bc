namespace EtcdHa.Core.Host.Locks;

/// <summary>The timing of a host lock. Expiry is measured in host uptime, so changing the host's clock cannot make a lock expire.</summary>
/// <param name="Heartbeat">How often the command that holds the lock renews it.</param>
/// <param name="Expiry">How long after the last renewal another command may take over the lock.</param>
internal sealed record LockTimes(TimeSpan Heartbeat, TimeSpan Expiry)
{
    public static LockTimes Default { get; } = new(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(40));
}
