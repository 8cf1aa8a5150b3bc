using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Waits for members to become healthy. The polling interval starts at 50 ms and grows to 500 ms after 10 s.</summary>
internal static class HealthWait
{
    private const double ShortestPause = 50, LongestPause = 500;

    /// <summary>Repeats a health check until every member's result satisfies <paramref name="isEnough"/>.</summary>
    /// <param name="limit">The timeout; zero checks the members once.</param>
    /// <param name="waiting">Called after each unsuccessful check, with the health results and the elapsed time.</param>
    /// <returns>The health results of the last check, also on timeout.</returns>
    public static async Task<IReadOnlyList<EtcdEndpointHealth>> UntilAsync(
        Func<Task<IReadOnlyList<EtcdEndpointHealth>>> query, Func<EtcdEndpointHealth, bool> isEnough, TimeSpan limit,
        Func<IReadOnlyList<EtcdEndpointHealth>, TimeSpan, Task> waiting, TimeProvider clock, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, limit, TimeSpan.FromMilliseconds(LongestPause));
        while (true)
        {
            IReadOnlyList<EtcdEndpointHealth> rows = await query();
            TimeSpan waited = poll.Elapsed;
            if (rows.All(isEnough) || poll.IsExpired)
            {
                return rows;
            }

            await waiting(rows, waited);

            // Each check through SSH may be a failed login, and a host may block the workstation after too many of them.
            double pause = rows.Any(row => row.From is not null && !row.Healthy) ? LongestPause
                : Math.Clamp(waited.TotalMilliseconds / 20, ShortestPause, LongestPause);
            await poll.PauseAsync(TimeSpan.FromMilliseconds(pause), cancellationToken);
        }
    }
}
