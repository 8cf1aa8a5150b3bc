namespace EtcdHa.Core.Configuration.Topology;

/// <summary>A value that hosts report, and how many of them do.</summary>
/// <param name="Hosts">The hosts that report the value.</param>
/// <param name="Others">The hosts that report another value.</param>
/// <param name="IsMajority">Whether <paramref name="Hosts"/> are most of the topology's hosts, reachable or not.</param>
internal sealed record HostClaim<THost, T>(T Value, IReadOnlyList<THost> Hosts, IReadOnlyList<THost> Others, bool IsMajority)
{
    /// <summary>Whether the value has a majority, or no host contradicts it. Without a majority, it needs the operator's consent.</summary>
    public bool IsUndisputed => IsMajority || Others.Count == 0;
}

/// <summary>Counts what hosts say. What one host says is only a claim, which may stop a command but grants nothing (SECURITY.md).</summary>
internal static class MostHosts
{
    /// <summary>How many of the addresses that one host names are contacted. No etcd cluster has more members.</summary>
    public const int MaxAddresses = 9;

    /// <summary>Returns the most common value, or the first of several; null if there is no host.</summary>
    /// <param name="hostCount">The number of hosts in the topology.</param>
    public static HostClaim<THost, T>? Say<THost, T>(IEnumerable<THost> hosts, Func<THost, T> valueOf, int hostCount)
    {
        IGrouping<T, THost>[] groups = [.. hosts.GroupBy(valueOf)];
        return groups.MaxBy(group => group.Count()) is { } most
            ? new(most.Key, [.. most], [.. groups.Where(group => group != most).SelectMany(group => group)], 2 * most.Count() > hostCount)
            : null;
    }
}
