using EtcdHa.Core.Host;

namespace EtcdHa.Core.Engine;

/// <summary>Parallel work on hosts.</summary>
internal static class ParallelHosts
{
    /// <summary>Runs the same work on every member's host. A failed host is reported, and the other hosts continue.</summary>
    /// <param name="throttleLimit">The maximum number of hosts at a time; at least 1.</param>
    public static Task ForEachHostAsync(
        IEnumerable<EtcdMember> members, int throttleLimit, RunEvents events, Func<EtcdMember, CancellationToken, Task> work,
        CancellationToken cancellationToken)
        => Parallel.ForEachAsync(
            members,
            new ParallelOptions { MaxDegreeOfParallelism = throttleLimit, CancellationToken = cancellationToken },
            async (member, token) => await HostWork.TryAsync(member, events.HostFailed, work, token));
}
