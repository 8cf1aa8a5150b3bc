using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Waits for members to become healthy: asks every 50 ms at first, and every 500 ms from 10 s on.</summary>
internal static class HealthWait
{
    private const double ShortestPause = 50, LongestPause = 500;

    /// <param name="limit">Zero: they are asked once.</param>
    /// <param name="waiting">Told the rows that are not enough, and how long they were waited for.</param>
    /// <returns>The first rows that are enough, or the last ones.</returns>
    public static async Task<IReadOnlyList<EtcdEndpointHealth>> UntilAsync(
        Func<Task<IReadOnlyList<EtcdEndpointHealth>>> ask, Func<EtcdEndpointHealth, bool> isEnough, TimeSpan limit,
        Func<IReadOnlyList<EtcdEndpointHealth>, TimeSpan, Task> waiting, TimeProvider clock, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, limit, TimeSpan.FromMilliseconds(LongestPause));
        while (true)
        {
            IReadOnlyList<EtcdEndpointHealth> rows = await ask();
            TimeSpan waited = poll.Elapsed;
            if (rows.All(isEnough) || poll.IsExpired)
            {
                return rows;
            }

            await waiting(rows, waited);

            // Through SSH each question may be a login that is refused, and hosts count those.
            double pause = rows.Any(row => row.From is not null && !row.Healthy) ? LongestPause
                : Math.Clamp(waited.TotalMilliseconds / 20, ShortestPause, LongestPause);
            await poll.PauseAsync(TimeSpan.FromMilliseconds(pause), cancellationToken);
        }
    }
}
