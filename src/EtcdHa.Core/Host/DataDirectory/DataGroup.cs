namespace EtcdHa.Core.Host.DataDirectory;

/// <summary>Who could be a cluster again by what is on the hosts: members with data of the same one. Without its write-ahead log a member
/// cannot start as the one it was.</summary>
internal static class DataGroup
{
    /// <summary>The largest such group; empty when nobody has data.</summary>
    public static T[] Largest<T>(IEnumerable<T> all, Func<T, DataDirectoryState?> data)
        => all.Where(one => data(one)?.Metadata is not null).GroupBy(one => data(one)!.Metadata!.Value.ClusterId)
            .MaxBy(group => group.Count())?.ToArray() ?? [];
}
