
namespace EtcdHa.Core.Host.Sessions;

/// <summary>
/// Locks all hosts of a cluster or none. The locks are on the hosts, so that other workstations see them. Every command starts with the
/// topology's first host, which decides between two commands that start together. No command waits for a lock, so there is no deadlock.
/// </summary>
internal static class ClusterLock
{
    /// <summary>
    /// Each host stays locked until its connection closes. If one host cannot be locked, the others are unlocked immediately.
    /// </summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>, which identifies the other command.</exception>
    public static async Task AcquireAsync(ClusterHosts hosts, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(members.Take(1).Select(LockAsync));
            await Task.WhenAll(members.Skip(1).Select(LockAsync));
            if (hosts.Guard is { } guard)
            {
                await guard.LockedAsync(cancellationToken);
            }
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

    /// <returns>The number of locks acquired.</returns>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>, which identifies the other command.</exception>
    public static async Task<int> AcquireReachableAsync(
        ClusterHosts hosts, IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        await hosts.ProbeSilentAsync(cancellationToken);
        EtcdMember?[] reached = await Task.WhenAll(members.Where(m => !hosts.IsForeign(m)).Select(async member =>
        {
            try
            {
                await hosts.OpenUnlessSilentAsync(member, cancellationToken);
                return member;
            }
            catch (EtcdSshException)
            {
                return null;
            }
        }));
        EtcdMember[] reachable = [.. reached.OfType<EtcdMember>()];
        await AcquireAsync(hosts, reachable, cancellationToken);
        return reachable.Length;
    }

    /// <summary>Skips unreachable hosts.</summary>
    public static Task ReleaseAsync(ClusterHosts hosts, IEnumerable<EtcdMember> members)
        => Task.WhenAll(members.Select(hosts.ReleaseLockAsync));
}
