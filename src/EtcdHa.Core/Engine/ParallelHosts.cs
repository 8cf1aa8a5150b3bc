using System.Collections.Concurrent;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Engine;

/// <summary>All hosts of a request, looked at, in parallel: one connection and one round trip each.</summary>
internal static class ParallelHosts
{
    /// <summary>Looks at every host; those that fail are told to <see cref="RunEvents.HostFailed"/>.</summary>
    /// <returns>What was seen, in the order of the request's members; fewer than these when hosts failed.</returns>
    public static async Task<IReadOnlyList<T>> ObserveAllAsync<T>(
        PlanRequest request, ClusterHosts hosts, int throttleLimit, RunEvents events,
        Func<HostSession, MemberTarget, CancellationToken, Task<T>> observe, CancellationToken cancellationToken)
    {
        var observed = new ConcurrentDictionary<string, T>(StringComparer.Ordinal);
        await ForEachHostAsync(request.Members, throttleLimit, events, async (member, token) =>
        {
            events.Progress(member, "Looking");
            HostSession session = await hosts.OpenAsync(member, token);
            observed[member.Name] = await observe(session, request.Target(member, session), token);
        }, cancellationToken);
        return [.. request.Members.Where(m => observed.ContainsKey(m.Name)).Select(m => observed[m.Name])];
    }

    /// <summary>Does the same for every member's host; one that fails is told, and the others go on.</summary>
    /// <param name="throttleLimit">How many hosts at a time, from 1.</param>
    public static Task ForEachHostAsync(
        IEnumerable<EtcdMember> members, int throttleLimit, RunEvents events, Func<EtcdMember, CancellationToken, Task> work,
        CancellationToken cancellationToken)
        => Parallel.ForEachAsync(
            members,
            new ParallelOptions { MaxDegreeOfParallelism = throttleLimit, CancellationToken = cancellationToken },
            async (member, token) => await HostWork.TryAsync(member, events.HostFailed, work, token));
}
