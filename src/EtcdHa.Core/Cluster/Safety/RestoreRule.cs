using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Cluster.Safety;

/// <summary>The etcd data on a host, as far as it decides whether a restore is needed.</summary>
/// <param name="Ids">The IDs in the write-ahead log; null if the host has no readable data.</param>
/// <param name="Restore">The record of an unfinished restore on the host, if any.</param>
/// <param name="IsInstalled">Whether etcd is running on the host or has a manifest.</param>
internal readonly record struct StoredData(WalMetadata? Ids, RestoreRecord? Restore, bool IsInstalled);

/// <summary>The preconditions of a restore.</summary>
internal static class RestoreRule
{
    /// <summary>
    /// Returns the hosts that could regain the quorum without a restore: a majority of the members whose data has the same cluster ID.
    /// Returns an empty array if there is no such majority.
    /// </summary>
    /// <remarks>
    /// Data that an unfinished restore has put in place counts only after that restore has installed the member.
    /// </remarks>
    public static T[] Recoverable<T>(EtcdTopology topology, IEnumerable<T> hosts, Func<T, StoredData> dataOf)
    {
        return hosts.Where(host => CanStart(dataOf(host))).GroupBy(host => dataOf(host).Ids!.Value.ClusterId)
            .FirstOrDefault(group => QuorumRule.IsMajority(group.DistinctBy(host => dataOf(host).Ids).Count(), topology.Members.Count))
            ?.ToArray() ?? [];

        bool CanStart(StoredData data)
            => data.Ids is not null && (IsRestored(topology, data)
                ? data is { Restore.HasStarted: true, IsInstalled: true }
                : data is not { Restore.WasDamaged: true, IsInstalled: false });
    }

    /// <summary>Checks whether an unfinished restore has put the host's data in place.</summary>
    public static bool IsRestored(EtcdTopology topology, StoredData data) => data is { Ids: { } ids, Restore: { } restore }
        && ids.ClusterId == EtcdIds.ClusterId(topology with { InitialClusterToken = restore.Token, ClusterId = null });
}
