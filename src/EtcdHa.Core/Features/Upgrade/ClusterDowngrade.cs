using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>etcd's own downgrade, which 3.6 and newer have: the cluster works as the minor before and each member makes its data fit for
/// it, so that members may get that version one after the other. It ends by itself with the last one.</summary>
internal static class ClusterDowngrade
{
    // The leader looks at the cluster's version every 4 s, each member at its data's every 5 s.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    // A refusal may be an answer that was lost, and etcd 3.6 says yes to a cancellation that failed.
    private static readonly TimeSpan Doubt = TimeSpan.FromSeconds(5);

    /// <summary>Enables or cancels it, unless that is done, and waits until the members say so. The hosts' locks are held.</summary>
    /// <param name="target">The version to go back to; null: none.</param>
    /// <exception cref="EtcdClusterException"><c>EtcdDowngradeFailed</c>.</exception>
    public static async Task SetAsync(
        IEtcdClusterClient health, EtcdTopology topology, Version? target, TimeProvider clock, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, Patience, TimeSpan.FromMilliseconds(500));
        (long? answered, EtcdClusterException? refusal) = (null, null);
        while (true)
        {
            IReadOnlyList<EtcdEndpointHealth> rows = await health.CheckAsync(topology, cancellationToken);
            EtcdEndpointHealth? endpoint = rows.Where(r => r.HasQuorum == true).MaxBy(r => r.IsLeader == true);
            EtcdEndpointHealth[] open = [.. rows.Where(r => !IsDone(r, target))];
            if (endpoint is not null && open.Length == 0)
            {
                return;
            }

            bool isTaken = rows.Any(r => r.DowngradeTarget is not null) == target is not null;
            refusal = isTaken ? null : refusal;
            bool isDoubtful = answered is { } at && clock.GetElapsedTime(at) < Doubt;
            if (refusal is null ? poll.IsExpired : !isDoubtful)
            {
                string why = string.Join("; ", open.Select(r => r.HasQuorum == true
                    ? $"{r.Member} has data of etcd {r.StorageVersion}" : $"{r.Member}: {r.Error}").DefaultIfEmpty("no member serves"));
                throw refusal ?? new EtcdClusterException(EtcdError.EtcdDowngradeFailed, topology, why) { Subject = topology };
            }

            // A member that cannot be asked may have data of any version.
            if (!isDoubtful && !isTaken && endpoint is not null && (target is null || rows.All(r => r.HasQuorum == true)))
            {
                try
                {
                    await health.CallAsync(topology, endpoint.Member!, VersionChange.SetDowngrade(target?.ToString(2)), cancellationToken);
                }
                catch (EtcdClusterException e)
                {
                    refusal = e;
                }

                answered = clock.GetTimestamp();
            }

            await poll.PauseAsync(cancellationToken);
        }
    }

    // Members of the older version know of no downgrade.
    private static bool IsDone(EtcdEndpointHealth row, Version? target) => target is null
        ? row.DowngradeTarget is null
        : EtcdImage.MinorOf(row.Version) == target.Minor
            || (EtcdImage.MinorOf(row.DowngradeTarget) == target.Minor && EtcdImage.MinorOf(row.StorageVersion) == target.Minor);
}
