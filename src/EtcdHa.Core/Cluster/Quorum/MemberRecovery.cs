using System.Text;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// The part of the <see cref="QuorumGuard"/> that verifies that a member has recovered from a disruption, and otherwise rolls back its
/// manifest.
/// </summary>
internal sealed class MemberRecovery(
    QuorumGuard guard, ClusterObserver observer, EtcdTopology topology, ClusterHosts hosts, IEtcdClusterClient health,
    OperationSettings settings, OperationLog log, TimeProvider clock)
{
    private readonly UnhealthyReasons _reasons = new(hosts);
    private readonly PollSchedule _polls = new(settings, clock);

    /// <summary>
    /// Waits until every member that was healthy before a restart is healthy again. A changed manifest also needs a new etcd process. If
    /// the member does not recover, its old manifest is restored, unless that would endanger the quorum. That happens before the timeout
    /// if the host shows that etcd cannot run with the new one.
    /// </summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>, <c>ManifestRolledBack</c>.</exception>
    /// <exception cref="EtcdClusterException"><c>MemberListChanged</c>.</exception>
    public async Task WaitAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        log.Verbose($"{permit.Member}: waiting for etcd to become healthy");

        // Only the time after the restart may count toward HealthyPeriod.
        observer.Reset();
        guard.KubeletDelay.Reset(permit.Member);
        if (!permit.Before.IsRunning)
        {
            // etcd may be in CrashLoopBackOff. Do not leave this to AwaitRestartAsync, which may not be called without a quorum.
            await guard.KubeletDelay.ClearAsync(permit.Member, cancellationToken);
        }

        FileItem? oldManifest = OldManifestOf(permit);
        StartWatch? watch = oldManifest is null ? null : new(topology, hosts, clock) { FollowsChange = true };
        try
        {
            if (permit.RestartsEtcd && (permit.CanBecomeHealthy || permit.Before.IsRunning))
            {
                await AwaitRestartAsync(permit.Member, permit.Before, permit.AllowedAt, watch, cancellationToken);
            }

            if (permit.CanBecomeHealthy)
            {
                ClusterView view =
                    await WaitUntilHealthyAsync(permit.View!, permit.Member, permit.AllowedAt, cancellationToken, watch: watch);
                if (permit.RestartsEtcd)
                {
                    await DataComparison.CheckStartedAsync(health, view, [permit.Member], log.Warning, cancellationToken);
                }
            }
        }
        catch (EtcdTimeoutException e) when (oldManifest is not null)
        {
            if (await CanRollBackAsync(permit, permit.Before.Manifest!, cancellationToken)
                && await RollBackAsync(permit, oldManifest, cancellationToken))
            {
                throw new EtcdTimeoutException(e, EtcdError.ManifestRolledBack, e.Message) { Subject = permit.Member };
            }

            throw;
        }
    }

    /// <summary>
    /// Waits until a restarted member's etcd process is running. A health check cannot confirm the start if the cluster has no quorum,
    /// or if etcd crashed before, because it may answer between two crashes. In these cases, the process must keep running for
    /// <see cref="OperationSettings.StabilityPeriod"/>.
    /// </summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public Task<EtcdProcess> AwaitProcessAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        bool isConfirmedByHealthCheck = permit.CanBecomeHealthy && !permit.Before.HasExited;
        TimeSpan stabilityPeriod = isConfirmedByHealthCheck ? TimeSpan.Zero : settings.StabilityPeriod;
        return AwaitProcessAsync(permit.Member, stabilityPeriod, permit.AllowedAt, cancellationToken);
    }

    /// <summary>Waits until one etcd process of a member has run for <paramref name="stabilityPeriod"/>.</summary>
    /// <param name="since">A timestamp. The error quotes only the crashes after it.</param>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public async Task<EtcdProcess> AwaitProcessAsync(
        EtcdMember member, TimeSpan stabilityPeriod, long since, CancellationToken cancellationToken)
    {
        EtcdProcess? seen = null;
        long seenSince = 0;
        Poll poll = _polls.Start(settings.HealthTimeout + stabilityPeriod);
        while (true)
        {
            EtcdProcess? now = (await guard.ObserveHostAsync(member, cancellationToken)).Own is [{ } own, ..] ? own : null;
            if (now is null || seen?.IsSame(now) != true)
            {
                seen = now;
                seenSince = clock.GetTimestamp();
            }

            if (now is not null && clock.GetElapsedTime(seenSince) >= stabilityPeriod)
            {
                return now;
            }

            if (poll.IsExpired)
            {
                string? cause = await _reasons.ExplainAsync(topology, member, clock.GetElapsedTime(since), cancellationToken);
                throw RestartTimedOut(
                    member, settings.HealthTimeout, cause ?? "the etcd process does not stay running");
            }

            await guard.KubeletDelay.PollAsync(member, cancellationToken);
            await poll.PauseAsync(cancellationToken);
        }
    }

    // Null unless the change replaces a manifest with which the member was healthy.
    private static FileItem? OldManifestOf(DisruptionPermit permit)
    {
        if (permit.Before.Manifest is not { } old || permit.View?.IsHealthy(permit.Member) != true)
        {
            return null;
        }

        return permit.Change is { ChangesContent: true, Item: FileItem { Effect: ItemEffect.RestartsEtcd } manifest }
            ? manifest with { Content = Encoding.UTF8.GetBytes(old) }
            : null;
    }

    private async Task AwaitRestartAsync(
        EtcdMember member, HostEtcd before, long changedAt, StartWatch? watch, CancellationToken cancellationToken)
    {
        Poll poll = _polls.Start(settings.RestartTimeout);
        bool awaitsExit = before.IsRunning;
        while (true)
        {
            HostEtcd now = await guard.ObserveHostAsync(member, cancellationToken);
            if (now.Own is [{ } etcd] && !before.Own.Any(etcd.IsSame))
            {
                return;
            }

            bool hasFailed = !now.IsRunning && watch is not null && await watch.HasFailedAsync(member, cancellationToken);
            if (hasFailed || poll.IsExpired)
            {
                string? cause = await _reasons.ExplainAsync(topology, member, clock.GetElapsedTime(changedAt), cancellationToken);
                string whyNotStarted = cause ?? "the kubelet did not start etcd";
                string why = now.IsRunning ? "the kubelet did not restart etcd" : whyNotStarted;
                throw RestartTimedOut(member, hasFailed ? poll.Elapsed : settings.RestartTimeout, why);
            }

            if (awaitsExit && !now.IsRunning)
            {
                awaitsExit = false;
                await guard.KubeletDelay.SkipRetryAsync(member, now, cancellationToken);
            }

            await guard.KubeletDelay.PollAsync(member, cancellationToken);
            await poll.PauseAsync(_polls.PauseOf(poll), cancellationToken);
        }
    }

    private EtcdTimeoutException RestartTimedOut(EtcdMember member, TimeSpan limit, string why)
        => new(EtcdError.MemberRestartTimeout, member.Name, Math.Ceiling(limit.TotalSeconds), why, CommandText.Log(topology, member.Name))
        {
            Subject = member,
        };

    /// <summary>
    /// One successful health check is not enough, because some failures come late: a bad manifest may fail only at the first write, and a
    /// restarted kubelet takes a few seconds to stop pods that have no manifest.
    /// </summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    /// <exception cref="EtcdClusterException"><c>MemberListChanged</c>.</exception>
    public async Task<ClusterView> WaitUntilHealthyAsync(
        ClusterView before, EtcdMember member, long changedAt, CancellationToken cancellationToken, bool isOldManifest = false,
        StartWatch? watch = null)
    {
        TimeSpan stabilityPeriod = isOldManifest ? TimeSpan.Zero : settings.HealthyPeriod;
        HashSet<string> healthyBefore =
            [.. before.Quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving).Select(m => m.Name)];
        Poll poll = _polls.Start(settings.HealthTimeout + stabilityPeriod);
        while (true)
        {
            ClusterView now = await observer.ObserveAsync([], cancellationToken);
            RequireSameMembers(before.Quorum, now.Quorum, member);
            EtcdQuorumMember[] missing =
            [
                .. now.Quorum.Members.Where(m => !ClusterView.IsHealthy(m)
                    && (m.Member?.Name == member.Name || healthyBefore.Contains(m.Name))),
            ];

            // Without a list of the alarms from before, an alarm may be old.
            bool wereAlarmsKnown = before.Quorum.Members
                .Any(m => m.Health is { StatusError.Length: 0, HasQuorum: true } and ({ Healthy: true } or { Alarms.Count: > 0 }));
            string raised = isOldManifest || !wereAlarmsKnown ? "" : string.Join(", ", now.Alarms.Except(before.Alarms));
            if (raised.Length > 0)
            {
                string why = $"etcd raised the alarm {raised}, which stays active until you run Clear-EtcdAlarm";
                throw RestartTimedOut(member, poll.Elapsed, why);
            }

            if (missing.Length == 0 && now.Quorum.HasQuorum == true && now.StableFor >= stabilityPeriod)
            {
                return now;
            }

            bool isMissing = missing.Any(m => m.Member?.Name == member.Name);
            bool hasFailed = isMissing && watch is not null && await watch.HasFailedAsync(member, cancellationToken);
            if (hasFailed || poll.IsExpired)
            {
                IEnumerable<EtcdEndpointHealth> rows = missing.Select(m => m.Health).OfType<EtcdEndpointHealth>();
                string why = missing.Length == 0 ? "the leader keeps changing"
                    : await _reasons.ExplainAsync(topology, rows, cancellationToken, clock.GetElapsedTime(changedAt));
                throw RestartTimedOut(member, hasFailed ? poll.Elapsed : settings.HealthTimeout, why);
            }

            if (isMissing)
            {
                await guard.KubeletDelay.PollAsync(member, cancellationToken);
            }

            await poll.PauseAsync(_polls.PauseAfter(now, poll), cancellationToken);
        }
    }

    // The health check alone would miss a member that was removed during the restart, because it checks only the listed members.
    private static void RequireSameMembers(EtcdQuorum before, EtcdQuorum now, EtcdMember member)
    {
        if (before.IsMemberListKnown && now.IsMemberListKnown
            && !before.Members.Select(m => m.Id).ToHashSet().SetEquals(now.Members.Select(m => m.Id)))
        {
            throw new EtcdClusterException(EtcdError.MemberListChanged, member.Name, List(before), List(now)) { Subject = now };
        }

        static string List(EtcdQuorum cluster) => string.Join(", ", cluster.Members.Select(m => $"{m.Name} ({m.Id})"));
    }

    // A rollback restarts the member, so it is unsafe while another member is unhealthy. It is impossible once the cluster has moved to a
    // newer minor version than the old image.
    private async Task<bool> CanRollBackAsync(DisruptionPermit permit, string old, CancellationToken cancellationToken)
    {
        EtcdMember member = permit.Member;
        if (permit.Before.ForcesNewCluster)
        {
            return false;
        }

        var restart = new Disruption(EtcdQuorumAction.Restart, member);

        // Check repeatedly, because an election can make the cluster look unhealthy for a moment.
        Poll poll = _polls.Start(settings.StabilityPeriod);
        do
        {
            ClusterView now = await observer.ObserveAsync([member], cancellationToken);
            if (now.Hosts.GetValueOrDefault(member.Name)?.Own is [{ } etcd] && permit.Before.Own.Any(etcd.IsSame))
            {
                // The original etcd process is still running, so the old manifest causes no restart.
                return true;
            }

            if (now.Find(member) is { } own && ClusterView.IsHealthy(own)
                && now.Quorum.Members.Any(m => m != own && !ClusterView.IsHealthy(m)))
            {
                return false;
            }

            bool mayBeHealthy = now.Quorum.HasQuorum == true && now.Find(member) is not { ServingState: EtcdServingState.NotServing };
            if (!mayBeHealthy || settings.MayLoseQuorum || QuorumRule.Decide(restart, now, TimeSpan.Zero).IsAllowed)
            {
                string? version = now.Endpoint is { } endpoint
                    ? await health.ClusterVersionAsync(topology, endpoint, cancellationToken) : null;
                return !(EtcdImage.MinorOf(version) > RestartRule.VersionOf(old)?.Minor);
            }
        }
        while (await poll.NextAsync(cancellationToken));
        return false;
    }

    private async Task<bool> RollBackAsync(DisruptionPermit permit, FileItem manifest, CancellationToken cancellationToken)
    {
        log.Warning($"{permit.Member}: etcd did not become healthy. Rolling back to the old manifest.");
        HostEtcd failed = await guard.ObserveHostAsync(permit.Member, cancellationToken);
        HostSession session = await hosts.OpenAsync(permit.Member, cancellationToken);
        HostState state = await session.ObserveAsync([manifest], cancellationToken);
        long changedAt = clock.GetTimestamp();
        guard.KubeletDelay.Reset(permit.Member);
        await session.PlaceAsync(ItemComparer.Compare([manifest], state), state, cancellationToken);
        try
        {
            await AwaitRestartAsync(permit.Member, failed, changedAt, watch: null, cancellationToken);
            await WaitUntilHealthyAsync(permit.View!, permit.Member, changedAt, cancellationToken, isOldManifest: true);
            return true;
        }
        catch (EtcdTimeoutException)
        {
            return false;
        }
    }
}
