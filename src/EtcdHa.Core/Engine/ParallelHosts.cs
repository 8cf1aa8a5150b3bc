using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Engine;

/// <summary>Runs an action on several hosts in parallel.</summary>
internal static class ParallelHosts
{
    /// <summary>A host's failure is reported, and the other hosts continue.</summary>
    /// <param name="throttleLimit">The maximum number of hosts to process at the same time; at least 1.</param>
    public static Task ForEachHostAsync(
        IEnumerable<EtcdMember> members, int throttleLimit, RunEvents events, Func<EtcdMember, CancellationToken, Task> work,
        CancellationToken cancellationToken)
        => Parallel.ForEachAsync(
            members,
            new ParallelOptions { MaxDegreeOfParallelism = throttleLimit, CancellationToken = cancellationToken },
            async (member, token) => await HostWork.TryAsync(member, events.HostFailed, work, token));
}
