using EtcdHa.Core.Host;

namespace EtcdHa.Core.Engine;

/// <summary>Parallel work on hosts.</summary>
internal static class ParallelHosts
{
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
