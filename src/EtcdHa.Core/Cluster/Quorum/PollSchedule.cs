using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Quorum;

internal sealed partial class QuorumGuard
{
    private Poll StartPoll(TimeSpan timeout) => new(clock, timeout, settings.PollInterval);

    // Most waits end quickly, so the first pauses are shorter.
    private TimeSpan PauseOf(Poll poll) => poll.Elapsed < 4 * settings.PollInterval ? settings.PollInterval / 4 : settings.PollInterval;

    // Wake up as soon as HealthyPeriod ends.
    private TimeSpan PauseAfter(ClusterView view, Poll poll)
        => settings.HealthyPeriod - view.StableFor is { Ticks: > 0 } left && left < settings.PollInterval ? left : PauseOf(poll);
}
