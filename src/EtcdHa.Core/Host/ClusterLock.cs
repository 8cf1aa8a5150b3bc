
namespace EtcdHa.Core.Host;

/// <summary>
/// Locks a cluster by locking either all of its hosts or none. The locks are stored on the hosts, so that commands from different
/// workstations see them. Every command starts with the topology's first host. If two commands start at the same time, the command that
/// locks that host wins. A command never waits for a lock, so there is no deadlock.
/// </summary>
internal static class ClusterLock
{
    /// <summary>
    /// Locks the hosts of the given members, so that no other EtcdHa command can change them. Each host stays locked until its SSH
    /// connection closes. If a host cannot be locked, the hosts that are already locked are unlocked immediately.
    /// </summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: another command has locked a host. The error identifies that
    /// command.</exception>
    public static async Task AcquireAsync(ClusterHosts hosts, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(members.Take(1).Select(LockAsync));
            await Task.WhenAll(members.Skip(1).Select(LockAsync));
            await (hosts.Guard?.LockedAsync(cancellationToken) ?? Task.CompletedTask);
        }
        catch
        {
            await ReleaseAsync(hosts, members);
            throw;
        }

        async Task LockAsync(EtcdMember member)
        {
            HostSession session = await hosts.OpenAsync(member, cancellationToken);
            await session.AcquireLockAsync(cancellationToken);
        }
    }

    /// <summary>Acquires the locks of the reachable hosts.</summary>
    /// <returns>The number of locks acquired.</returns>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: another command has locked a host. The error identifies that
    /// command.</exception>
    public static async Task<int> AcquireReachableAsync(
        ClusterHosts hosts, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        EtcdMember?[] reached = await Task.WhenAll(members.Where(m => !hosts.IsForeign(m)).Select(async member =>
        {
            try
            {
                await hosts.OpenAsync(member, cancellationToken);
                return member;
            }
            catch (EtcdSshException)
            {
                return null;
            }
        }));
        EtcdMember[] there = [.. reached.OfType<EtcdMember>()];
        await AcquireAsync(hosts, there, cancellationToken);
        return there.Length;
    }

    /// <summary>
    /// Unlocks the hosts of the given members, so that other EtcdHa commands can change them. Unreachable hosts are skipped.
    /// </summary>
    public static Task ReleaseAsync(ClusterHosts hosts, IEnumerable<EtcdMember> members)
        => Task.WhenAll(members.Select(hosts.ReleaseLockAsync));
}
