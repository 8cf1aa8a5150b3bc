namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Finds the members whose data directories contain the same cluster ID. If these members are started, they can form that cluster again. A
/// member without a write-ahead log is excluded, because it cannot start without the member ID and cluster ID from that log.
/// </summary>
internal static class DataGroup
{
    /// <summary>
    /// Groups the members by the cluster ID in their data directories, and returns the largest group. The result is empty if no member has
    /// data.
    /// </summary>
    public static T[] Largest<T>(IEnumerable<T> all, Func<T, DataDirectoryState?> data)
        => all.Where(one => data(one)?.Metadata is not null).GroupBy(one => data(one)!.Metadata!.Value.ClusterId)
            .MaxBy(group => group.Count())?.ToArray() ?? [];
}
