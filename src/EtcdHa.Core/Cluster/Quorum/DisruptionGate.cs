using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>The part of the <see cref="QuorumGuard"/> that waits until <see cref="QuorumRule"/> allows a disruption.</summary>
internal sealed class DisruptionGate(
    ClusterObserver observer, IEtcdClusterClient health, OperationSettings settings, PollSchedule polls, OperationLog log)
{
    // A longer wait prints a warning, so that the command does not seem to hang.
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(10);

    /// <summary>Returns the line of a plan that says what the gate would do now.</summary>
    public static string Forecast(EtcdQuorumDecision decision, OperationSettings settings) => decision switch
    {
        { IsAllowed: true } => $"Quorum: {decision.Text}.",
        _ when settings.MayLoseQuorum => $"Quorum: NOT SAFE, because {decision.Text}.",
        _ => $"Quorum: NOT SAFE NOW, because {decision.Text}. The command waits up to {settings.HealthTimeout.TotalSeconds:0} s for that "
            + "to change, and then refuses.",
    };

    /// <summary>If the disruption affects the leader, leadership is transferred first.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>, <c>LeaderTransferFailed</c>.</exception>
    public async Task<(ClusterView View, EtcdQuorumReason Reason)> WaitUntilSafeAsync(
        Disruption disruption, CancellationToken cancellationToken)
    {
        TimeSpan timeout = settings.HealthTimeout + settings.StabilityPeriod;
        Poll poll = polls.Start(timeout);
        bool hasMoved = false;
        bool isReported = false;
        while (true)
        {
            ClusterView view = await observer.ObserveAsync(disruption.Members, cancellationToken);
            disruption = await DataComparison.WithDivergentMembersAsync(disruption, health, view, cancellationToken);
            TimeSpan period = view.Quorum.HasQuorum == false ? settings.StabilityPeriod : settings.HealthyPeriod;

            // Members without their disks do not serve the cluster's data, so their quorum is not worth waiting for.
            bool lacksDisks = disruption is { Action: EtcdQuorumAction.Stop, Members.Count: > 0 }
                && disruption.Members.All(member => view.Hosts.GetValueOrDefault(member.Name)?.MissingMount is not null);
            EtcdQuorumDecision decision = QuorumRule.Decide(disruption, view, hasMoved || lacksDisks ? TimeSpan.Zero : period);
            if (decision.IsAllowed)
            {
                if (decision.Reason != EtcdQuorumReason.EnoughHealthyMembers
                    || disruption.EntriesIn(view).FirstOrDefault(m => m.IsLeader) is not { } leader)
                {
                    return (view, decision.Reason);
                }

                if (!hasMoved)
                {
                    // The leadership transfer gets its own timeout, because waiting for a healthy cluster may have used up the first one.
                    poll = polls.Start(timeout);
                }
                else if (poll.IsExpired)
                {
                    throw new EtcdClusterException(
                        EtcdError.LeaderTransferFailed, leader.Name, "the member became leader again after every leadership transfer")
                    {
                        Subject = leader,
                    };
                }

                string newLeaderId = await LeaderMove.RunAsync(health, view, disruption.Members, null, log.Verbose, cancellationToken);
                observer.LeaderWasMoved(newLeaderId);
                hasMoved = true;
            }
            else if (decision.Verdict == EtcdQuorumVerdict.Deny || poll.IsExpired || lacksDisks)
            {
                if (!settings.MayLoseQuorum)
                {
                    throw disruption.Refusal(decision);
                }

                log.Warning($"{disruption.Names}: {decision.Text}. Continuing because -AllowQuorumLoss was specified.");
                return (view, decision.Reason);
            }
            else if (!isReported && poll.Elapsed >= WarnAfter)
            {
                isReported = true;
                log.Warning($"{disruption.Names}: waiting up to {settings.HealthTimeout.TotalSeconds:0} s, because {decision.Text}.");
            }

            await poll.PauseAsync(polls.PauseAfter(view, poll), cancellationToken);
        }
    }
}
