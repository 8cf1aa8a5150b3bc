using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Waits for members to become healthy. The polling interval starts at 50 ms and grows to 500 ms after 10 s.</summary>
internal static class HealthWait
{
    private const double ShortestPause = 50, LongestPause = 500;

    /// <param name="limit">The timeout; zero checks the members once.</param>
    /// <param name="waiting">Called after each unsuccessful check, with the results and the elapsed time.</param>
    /// <returns>The first results that all satisfy the condition, or the last results on timeout.</returns>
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

            // Poll slowly through SSH: each attempt may be a failed login, and hosts count failed logins.
            double pause = rows.Any(row => row.From is not null && !row.Healthy) ? LongestPause
                : Math.Clamp(waited.TotalMilliseconds / 20, ShortestPause, LongestPause);
            await poll.PauseAsync(TimeSpan.FromMilliseconds(pause), cancellationToken);
        }
    }
}
