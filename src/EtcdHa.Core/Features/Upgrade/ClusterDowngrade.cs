using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>
/// Controls the downgrade feature of etcd 3.6 and later. While it is enabled, the cluster runs at the previous minor version and each
/// member converts its data, so that the members can be downgraded one at a time. etcd ends the downgrade automatically after the last
/// member.
/// </summary>
internal static class ClusterDowngrade
{
    // The leader checks the cluster version every 4 s, and each member checks its storage version every 5 s.
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(30);

    // How long to watch the members' status before trusting etcd's reply. An error may only be a lost response, and etcd 3.6 reports
    // success for a cancellation that failed.
    private static readonly TimeSpan ConfirmationDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Enables or cancels the downgrade if necessary, and waits until the members report the new state. The caller holds the host locks.
    /// </summary>
    /// <param name="target">The version to downgrade to, or null to cancel the downgrade.</param>
    /// <exception cref="EtcdClusterException"><c>DowngradeFailed</c>.</exception>
    public static async Task SetAsync(
        IEtcdClusterClient health, EtcdTopology topology, Version? target, TimeProvider clock, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, StatusTimeout, TimeSpan.FromMilliseconds(500));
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
            bool isDoubtful = answered is { } at && clock.GetElapsedTime(at) < ConfirmationDelay;
            if (refusal is null ? poll.IsExpired : !isDoubtful)
            {
                string why = string.Join("; ", open.Select(r => r.HasQuorum == true
                    ? $"{r.Member} has storage version {r.StorageVersion}" : $"{r.Member}: {r.Error}").DefaultIfEmpty("no healthy member"));
                throw refusal ?? new EtcdClusterException(EtcdError.DowngradeFailed, topology, why) { Subject = topology };
            }

            // Enable a downgrade only if all members answer, because an unreachable member's storage version is unknown.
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

    // A member that already runs the older version does not report a downgrade target.
    private static bool IsDone(EtcdEndpointHealth row, Version? target) => target is null
        ? row.DowngradeTarget is null
        : EtcdImage.MinorOf(row.Version) == target.Minor
            || (EtcdImage.MinorOf(row.DowngradeTarget) == target.Minor && EtcdImage.MinorOf(row.StorageVersion) == target.Minor);
}
