
namespace EtcdHa.Core.Host;

/// <summary>
/// A cluster's lock is the locks of all its hosts, all or none: workstations share no other place. The first host's decides between two
/// runs that start at once, so all take it first, in the topology's order; nobody waits, so none waits for another for ever.
/// </summary>
internal static class ClusterLock
{
    /// <summary>Takes the locks, until the connections are closed; when one cannot be had, the others are given back at once.</summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: another run works on a host; it names it.</exception>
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

    /// <summary>Takes the locks of those hosts that can be reached.</summary>
    /// <returns>How many were taken.</returns>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: another run works on a host; it names it.</exception>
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

    /// <summary>Gives the locks back, where the hosts still answer.</summary>
    public static Task ReleaseAsync(ClusterHosts hosts, IEnumerable<EtcdMember> members)
        => Task.WhenAll(members.Select(hosts.ReleaseLockAsync));
}
