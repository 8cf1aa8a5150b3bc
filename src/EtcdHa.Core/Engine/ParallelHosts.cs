using EtcdHa.Core.Host;

namespace EtcdHa.Core.Engine;

/// <summary>Runs an action on several hosts in parallel.</summary>
internal static class ParallelHosts
{
    /// <summary>
    /// Calls <paramref name="work"/> for every member's host in parallel. If the call fails for a host, the failure is reported and the
    /// calls for the other hosts continue.
    /// </summary>
    /// <param name="throttleLimit">The maximum number of hosts to process at the same time; at least 1.</param>
    public static Task ForEachHostAsync(
        IEnumerable<EtcdMember> members, int throttleLimit, RunEvents events, Func<EtcdMember, CancellationToken, Task> work,
        CancellationToken cancellationToken)
        => Parallel.ForEachAsync(
            members,
            new ParallelOptions { MaxDegreeOfParallelism = throttleLimit, CancellationToken = cancellationToken },
            async (member, token) => await HostWork.TryAsync(member, events.HostFailed, work, token));
}
