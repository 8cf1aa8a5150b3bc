namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>
/// Finds the members that could form a cluster again because their data has the same cluster ID. A member without a write-ahead log is
/// excluded, because it cannot start with its old identity.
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
