using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Upgrade;

/// <summary>
/// Turns the downgrade mode of etcd 3.6 and later on and off. In downgrade mode, etcd lowers its cluster version to the previous etcd minor
/// version, and each member converts its data to the older format. The members can then be downgraded one at a time. etcd turns downgrade
/// mode off automatically after the last member has been downgraded.
/// </summary>
internal static class ClusterDowngrade
{
    // A change of the mode takes several seconds: the leader checks the cluster version every 4 s, and each member its storage version
    // every 5 s.
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(30);

    // How long to keep checking the members after a request, because etcd's reply is unreliable. A request that returned an error may still
    // have been applied, and etcd 3.6 reports success even if a cancellation failed.
    private static readonly TimeSpan ConfirmationDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Turns etcd's downgrade mode on or off if necessary, and waits until the members report the new mode. The caller must hold the hosts'
    /// locks.
    /// </summary>
    /// <param name="target">The version to downgrade to, or null to cancel the downgrade.</param>
    /// <exception cref="EtcdClusterException"><c>DowngradeFailed</c>.</exception>
    public static async Task SetAsync(
        IEtcdClusterClient health, EtcdTopology topology, Version? target, TimeProvider clock, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, StatusTimeout, TimeSpan.FromMilliseconds(500));
        long? answered = null;
        EtcdClusterException? refusal = null;
        while (true)
        {
            IReadOnlyList<EtcdEndpointHealth> rows = await health.CheckAsync(topology, cancellationToken);
            EtcdEndpointHealth? endpoint = rows.Where(r => r.HasQuorum == true).MaxBy(r => r.IsLeader == true);
            EtcdEndpointHealth[] pending = [.. rows.Where(r => !IsDone(r, target))];
            if (endpoint is not null && pending.Length == 0)
            {
                return;
            }

            bool isDowngrading = rows.Any(r => r.DowngradeTarget is not null);
            bool isApplied = target is null ? !isDowngrading : isDowngrading;
            if (isApplied)
            {
                refusal = null;
            }

            bool isDoubtful = answered is { } at && clock.GetElapsedTime(at) < ConfirmationDelay;
            if (refusal is null ? poll.IsExpired : !isDoubtful)
            {
                string why = string.Join("; ", pending.Select(r => r.HasQuorum == true
                    ? $"{r.Member} has storage version {r.StorageVersion}" : $"{r.Member}: {r.Error}").DefaultIfEmpty("no healthy member"));
                throw refusal ?? new EtcdClusterException(EtcdError.DowngradeFailed, topology, why) { Subject = topology };
            }

            // Turn the mode on only if all members respond, because every member's storage version must be checked.
            bool mayRequest = target is null || rows.All(r => r.HasQuorum == true);
            bool needsRequest = !isDoubtful && !isApplied;
            if (needsRequest && mayRequest && endpoint is not null)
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

    // A null target means that the mode is turned off. A member that already runs the target version is done, although it reports no
    // downgrade.
    private static bool IsDone(EtcdEndpointHealth row, Version? target) => target is null
        ? row.DowngradeTarget is null
        : EtcdImage.MinorOf(row.Version) == target.Minor
            || (EtcdImage.MinorOf(row.DowngradeTarget) == target.Minor && EtcdImage.MinorOf(row.StorageVersion) == target.Minor);
}
