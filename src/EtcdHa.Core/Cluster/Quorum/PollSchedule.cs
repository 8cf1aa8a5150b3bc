using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Decides how long the quorum guard pauses between two observations of the cluster.</summary>
internal sealed class PollSchedule(OperationSettings settings, TimeProvider clock)
{
    public Poll Start(TimeSpan timeout) => new(clock, timeout, settings.PollInterval);

    // Most waits end quickly, so the first pauses are shorter.
    public TimeSpan PauseOf(Poll poll) => poll.Elapsed < 4 * settings.PollInterval ? settings.PollInterval / 4 : settings.PollInterval;

    // Wake up as soon as HealthyPeriod ends.
    public TimeSpan PauseAfter(ClusterView view, Poll poll)
    {
        TimeSpan left = settings.HealthyPeriod - view.StableFor;
        return left > TimeSpan.Zero && left < settings.PollInterval ? left : PauseOf(poll);
    }
}
