using System.Collections.Concurrent;
using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Protects the quorum. Every action that stops or restarts etcd is first checked here against a fresh view of the cluster, and the
/// member's recovery is verified here afterwards. Only one disruption runs at a time, under the locks of the cluster's hosts.
/// </summary>
internal sealed class QuorumGuard(
    EtcdTopology topology, ClusterHosts hosts, IEtcdClusterClient health, OperationSettings settings, OperationLog log,
    TimeProvider clock)
{
    private static readonly TimeSpan HostTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StoppedVoterTime = TimeSpan.FromSeconds(15);

    // A longer wait gets a warning, because the command would seem to hang.
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(10);

    private readonly ClusterObserver _observer = new(topology, health, hosts, clock);
    private readonly UnhealthyReasons _reasons = new(hosts);
    private ClusterView? _lost;

    /// <summary>The crash back-off handler, for callers that keep waiting for a member after <see cref="WaitForRecoveryAsync"/>.</summary>
    public CrashBackOff BackOff { get; } = new(topology, hosts, log, clock);

    public Task<ClusterView> ObserveAsync(IReadOnlyList<EtcdMember> hostsOf, CancellationToken cancellationToken)
        => _observer.ObserveAsync(hostsOf, cancellationToken);

    public async Task<HostEtcd> ObserveHostAsync(EtcdMember member, CancellationToken cancellationToken)
        => await (await hosts.OpenAsync(member, cancellationToken)).QueryAsync(HostEtcd.Query(topology, member), cancellationToken);

    /// <summary>Refuses when a check of <see cref="NextStartRule"/> fails for one of the members. Skips hosts that cannot be
    /// reached.</summary>
    /// <exception cref="EtcdHostException">A check failed; nothing was changed.</exception>
    public async Task RequireAsync(IEnumerable<EtcdMember> members, NextStartRule.Check check, CancellationToken cancellationToken)
    {
        EtcdHostException?[] refusals = await Task.WhenAll(members.Select(async member =>
            await hosts.TryQueryAsync(member, HostEtcd.Query(topology, member), HostTime, cancellationToken) is { } host
                ? check(hosts.NameOf(member), topology, member, host) : null));
        if (Array.Find(refusals, r => r is not null) is { } refusal)
        {
            throw refusal;
        }
    }

    /// <summary>Refuses a disruption that no waiting could make safe. It does not replace the check just before the disruption.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>; nothing was changed.</exception>
    public Task RequirePossibleAsync(Disruption disruption, CancellationToken cancellationToken)
        => RequirePossibleAsync([disruption], cancellationToken);

    /// <summary>Refuses a rolling action, one member at a time, if no waiting could make it safe for one of the members.</summary>
    public Task RequirePossibleAsync(EtcdQuorumStep step, IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
        => RequirePossibleAsync([.. members.Select(member => new Disruption(step, member) { NeedsKubelet = false })], cancellationToken);

    /// <summary>
    /// Locks all reachable hosts, and requires a majority. Any two majorities share a host, so two runs cannot work at the same time, and
    /// an unreachable host does not block a run.
    /// </summary>
    /// <param name="members">The members that will be changed.</param>
    /// <exception cref="EtcdLockException">Another run has locked one of the hosts; nothing was changed.</exception>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: too few hosts are reachable.</exception>
    public async Task LockAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        int all = topology.Members.Count;
        int locked = await ClusterLock.AcquireReachableAsync(hosts, topology.Members, cancellationToken);
        if (locked <= all / 2 && !settings.MayLoseQuorum)
        {
            string names = string.Join(", ", members.Select(m => m.Name));
            string why = $"only {locked} of {all} hosts are reachable over SSH, so another run could be changing the cluster";
            throw new EtcdClusterException(
                EtcdError.QuorumAtRisk, names, why, "Make a majority of the hosts reachable.")
            { Subject = topology };
        }
    }

    /// <summary>
    /// Disrupts members one at a time: first unhealthy members, then followers, then the leader. The first failure skips the remaining
    /// members. If the quorum is already lost, all members are changed in parallel, because the change cannot reduce availability and may
    /// restore the quorum. Members that become healthy again in the meantime are deferred and changed one at a time.
    /// </summary>
    /// <param name="disrupt">Disrupts one member. A <see cref="QuorumGuardHook"/> passes its changes to
    /// <see cref="BeginDisruptionAsync"/>.</param>
    /// <param name="skipped">Called with each skipped member and the member whose failure caused the skip.</param>
    /// <param name="areCutOff">Whether the members are known to reject all connections. A member that cannot be queried then counts as
    /// unhealthy.</param>
    /// <param name="step">The kind of disruption.</param>
    /// <exception cref="EtcdLockException">Another run has locked one of the hosts; nothing was changed.</exception>
    public async Task RollAsync(
        IReadOnlyList<EtcdMember> members, Func<EtcdMember, CancellationToken, Task> disrupt, Action<EtcdMember, Exception> failed,
        Action<EtcdMember, EtcdMember> skipped, CancellationToken cancellationToken, bool areCutOff = false,
        EtcdQuorumStep step = EtcdQuorumStep.Restart)
    {
        await LockAsync(members, cancellationToken);
        ClusterView view = await SettleAsync(members, cancellationToken);
        var left = new List<EtcdMember>(members);
        if (IsLost(view) || (areCutOff && view.Quorum.Serving == 0))
        {
            _lost = view;
            log.Warning("The cluster has lost its quorum. The members are changed in parallel, without waiting for the cluster to be "
                + "healthy, because this change may restore the quorum.");
            var deferred = new ConcurrentQueue<EtcdMember>();
            await Task.WhenAll(members.Select(m => HostWork.TryAsync(m, FailedOrDeferred, disrupt, cancellationToken)));
            _lost = null;
            left = [.. deferred];
            view = left.Count > 0 ? await _observer.ObserveAsync([], cancellationToken) : view;

            void FailedOrDeferred(EtcdMember member, Exception error)
            {
                if (error is DisruptionDeferredException)
                {
                    deferred.Enqueue(member);
                }
                else
                {
                    failed(member, error);
                }
            }
        }

        while (left.Count > 0)
        {
            EtcdMember next = left.MinBy(m => view.Find(m) switch
            {
                // An unhealthy member goes first: disrupting it costs no availability, and may fix it.
                not { ServingState: EtcdServingState.Serving } => 0,
                { IsLeader: true } => 2,
                _ => 1,
            })!;
            left.Remove(next);
            if (!await HostWork.TryAsync(next, failed, DisruptAsync, cancellationToken))
            {
                left.ForEach(member => skipped(member, next));
                return;
            }

            view = left.Count > 0 ? await _observer.ObserveAsync([], cancellationToken) : view;
        }

        // The quorum is checked before the member is changed at all, and again before each change that stops its etcd.
        async Task DisruptAsync(EtcdMember member, CancellationToken token)
        {
            await WaitUntilSafeAsync(new Disruption(step, member) { NeedsKubelet = false }, token);
            await disrupt(member, token);
        }
    }

    /// <summary>Waits until it is safe to stop all the given members at once. The guard does not wait for them to start again.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: stopping the members is not safe; nothing was changed.</exception>
    public async Task WaitUntilSafeToStopAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        await LockAsync(members, cancellationToken);
        await WaitUntilSafeAsync(new Disruption(EtcdQuorumStep.Stop, members), cancellationToken);
    }

    /// <summary>
    /// Defragments a member's database, and waits until the member is healthy again, even if defragmentation failed. The member serves no
    /// requests during defragmentation.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: another member is unhealthy; nothing was changed.
    /// <c>DefragmentationFailed</c>.</exception>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    /// <returns>The duration of the defragmentation.</returns>
    public async Task<TimeSpan> DefragmentAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        var step = new Disruption(EtcdQuorumStep.Defragment, member) { NeedsKubelet = false };
        (ClusterView view, _) = await WaitUntilSafeAsync(step, cancellationToken);
        long start = clock.GetTimestamp();
        try
        {
            await health.CallAsync(topology, member, EtcdMaintenance.Defragment, cancellationToken);
        }
        catch (EtcdClusterException)
        {
            await AwaitAsync();
            throw;
        }

        TimeSpan took = clock.GetElapsedTime(start);
        await AwaitAsync();
        return took;

        Task AwaitAsync()
        {
            _observer.Reset();
            return WaitUntilHealthyAsync(view, member, start, cancellationToken);
        }
    }

    /// <summary>
    /// Applies a membership change and verifies it in the member list. After a lost response or a temporary refusal, the list is checked
    /// before the change is sent again. The caller must hold the hosts' locks.
    /// </summary>
    /// <param name="step">The effect of the change on the quorum.</param>
    /// <param name="refusal">Called just before the change is sent. Returns an error to abort the change, or null to continue.</param>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>; <c>MembershipChangeFailed</c>: etcd refused the change.</exception>
    public async Task<ClusterView> ChangeMembersAsync(
        MemberChange change, Disruption step, CancellationToken cancellationToken,
        Func<ClusterView, EtcdClusterException?>? refusal = null)
    {
        Poll poll = StartPoll(settings.HealthTimeout);
        while (true)
        {
            ClusterView view = await _observer.ObserveAsync([], cancellationToken);
            if (view.Quorum.IsMemberListKnown && change.IsDone(view.Quorum.Members))
            {
                return view;
            }

            (view, _) = await WaitUntilSafeAsync(step, cancellationToken);
            if (refusal?.Invoke(view) is { } no)
            {
                throw no;
            }

            EtcdMember endpoint = view.Endpoint ?? topology.Members[0];
            try
            {
                log.Verbose($"{endpoint}: {change}");
                await health.ChangeMembersAsync(topology, endpoint, change, cancellationToken);
            }
            catch (EtcdClusterException e) when (!poll.IsExpired)
            {
                log.Verbose(e.Message);
                await poll.PauseAsync(cancellationToken);
            }
        }
    }

    /// <summary>Removes a member of the topology from the member list. A healthy member is stopped first if the quorum allows it: an etcd
    /// that is stopped finishes the requests it has accepted, while an etcd that is removed fails them with "raft: stopped", which clients
    /// do not retry. If the removal then fails, the member is started again.</summary>
    /// <param name="id">The member's ID, in hex.</param>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>, <c>MembershipChangeFailed</c>.</exception>
    public async Task<ClusterView> RemoveAsync(EtcdMember member, string id, CancellationToken cancellationToken)
    {
        (var change, var removal) = (new MemberRemoved(id), new Disruption(EtcdQuorumStep.Remove, member));
        if (!await StopBeforeRemovalAsync(member, id, removal, cancellationToken))
        {
            return await ChangeMembersAsync(change, removal, cancellationToken);
        }

        // The stopped member still counts toward the quorum, so skip the second stability period and use a short timeout.
        OperationSettings prompt = settings with { StabilityPeriod = TimeSpan.Zero, HealthTimeout = StoppedVoterTime };
        try
        {
            return await new QuorumGuard(topology, hosts, health, prompt, log, clock).ChangeMembersAsync(
                change, removal, cancellationToken);
        }
        catch (EtcdHaException)
        {
            log.Warning($"{member} was stopped, but its removal was not confirmed. Starting it again.");
            try
            {
                await MemberStop.StartAsync(this, await hosts.OpenAsync(member, cancellationToken), member, cancellationToken);
            }
            catch (EtcdHaException e)
            {
                log.Warning($"{member} did not become healthy again: {e.Message} Run Get-EtcdMember to see its state.");
            }

            throw;
        }
    }

    /// <summary>Waits until it is safe to disrupt a member. If the member is the leader, leadership is transferred first.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: the disruption is not safe; nothing was changed.</exception>
    /// <exception cref="EtcdCertificateException"><c>PeerCertificateExpired</c>: the peers would reject the restarted member; nothing was
    /// changed.</exception>
    /// <exception cref="EtcdHostException"><c>HostCaInUse</c>, and the errors of <see cref="RestartRule"/> and
    /// <see cref="NextStartRule"/>; nothing was changed.</exception>
    public async Task<DisruptionPermit> BeginDisruptionAsync(DisruptionPermit requested, CancellationToken cancellationToken)
    {
        EtcdMember member = requested.Member;
        if (requested.KeepsManifest && NextStartRule.Refusal(hosts.NameOf(member), topology, member, requested.Before) is { } danger)
        {
            throw danger;
        }

        if (_lost is not null && await IsNeededForQuorumAsync(member, cancellationToken))
        {
            throw new DisruptionDeferredException();
        }

        if (requested.Change.Step.Effect == StepEffect.RestartsEtcd && _lost is null && !settings.MayLoseQuorum)
        {
            HostSession session = await hosts.OpenAsync(member, cancellationToken);
            await PeerCertificate.RequireValidAsync(session, topology, member, clock.GetUtcNow(), cancellationToken);
        }

        bool needsKubelet = requested.Change.Step.Effect != StepEffect.RestartsKubelet;
        var restart = new Disruption(EtcdQuorumStep.Restart, member) { NeedsKubelet = needsKubelet };
        (ClusterView view, EtcdQuorumReason reason) =
            _lost is { } lost ? (lost, EtcdQuorumReason.QuorumAlreadyLost) : await WaitUntilSafeAsync(restart, cancellationToken);

        // A member that accepts this CA's clients already runs with this CA. Only its CA file is wrong, so replacing the file is safe.
        if (requested.Change.Step.Effect == StepEffect.ReplacesCa && !settings.MayLoseQuorum
            && !await IsHealthyAsync(member, view, cancellationToken))
        {
            throw new EtcdHostException(EtcdError.HostCaInUse, hosts.NameOf(member), requested.Change.Path) { Subject = member };
        }

        string? manifest = requested.Change.Step is FileStep { Effect: StepEffect.RestartsEtcd } file
            ? Encoding.UTF8.GetString(file.Content.Span) : null;
        EtcdHostException? refusal = manifest is null ? null
            : RestartRule.Refusal(hosts.NameOf(member), member, manifest, requested.Before, view)
                ?? NextStartRule.WithNewManifest(hosts.NameOf(member), topology, member, requested.Before);
        return refusal is null ? requested with { View = view, Reason = reason, AllowedAt = clock.GetTimestamp() } : throw refusal;
    }

    /// <summary>
    /// Checks, during an upgrade to etcd 3.6, whether 3.6 can start with the member's data. The check stops the member and then starts it
    /// with its new manifest.
    /// </summary>
    /// <param name="permit">The permit for the manifest change.</param>
    /// <exception cref="EtcdHostException"><c>EtcdV2StoreInUse</c>: the member has v2 data, and runs with its old manifest
    /// again.</exception>
    public async Task CheckV2StoreAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        if (!settings.ChecksV2Store || permit is not { RestartsEtcd: true, Before.Manifest: { } old, Change.Step: FileStep step })
        {
            return;
        }

        string manifest = Encoding.UTF8.GetString(step.Content.Span);

        // Use etcdutl from the new image if that is etcd 3.5, and otherwise from the old image.
        const int Minor = EtcdUpgrade.LastWithV2Store;
        string able = RestartRule.VersionOf(manifest)?.Minor == Minor ? manifest : old;
        if (RestartRule.VersionOf(old)?.Minor != Minor || RestartRule.VersionOf(able) < EtcdUpgrade.FirstWithV2StoreCheck
            || ManifestDifference.CommandOf(manifest)?.Contains(EtcdUpgrade.V2StoreWaiver) == true)
        {
            return;
        }

        // A failed check starts the member with its old manifest.
        EtcdMember member = permit.Member;
        if (NextStartRule.Refusal(hosts.NameOf(member), topology, member, permit.Before) is { } danger)
        {
            throw danger;
        }

        HostSession session = await hosts.OpenAsync(member, cancellationToken);
        try
        {
            string image = ManifestDifference.ImageOf(able)!;
            string? tool = await MemberRestart.FindV2StoreToolAsync(session, topology, image, cancellationToken);
            if (_lost is null)
            {
                // Check the quorum again, because finding etcdutl may have taken a minute or more.
                await WaitUntilSafeAsync(new Disruption(EtcdQuorumStep.Restart, member), cancellationToken);
            }

            string? unknown = tool is null ? $"the host cannot run etcdutl check v2store from {image}"
                : await MemberRestart.CheckV2StoreAsync(session, topology, permit, manifest, tool, cancellationToken);
            if (unknown is not null)
            {
                log.Warning($"{member}: could not check whether etcd 3.6 can start with this member's data: {unknown}. If etcd v2 clients "
                    + "ever wrote to this cluster, run etcdutl check v2store on a copy of the data first.");
            }
        }
        catch (EtcdHostException e) when (e.Id == EtcdError.EtcdV2StoreInUse)
        {
            await WaitForRecoveryAsync(permit, cancellationToken);
            throw;
        }
    }

    /// <summary>
    /// Waits until a disrupted member has recovered: a new etcd process runs if the manifest changed, and every member that was healthy
    /// before is healthy again. If the member does not recover, its old manifest is restored, provided that this is safe for the quorum.
    /// </summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>, <c>ManifestRolledBack</c>.</exception>
    /// <exception cref="EtcdClusterException"><c>MemberListChanged</c>.</exception>
    public async Task WaitForRecoveryAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        log.Verbose($"{permit.Member}: waiting for etcd to become healthy");

        // Observations from before the disruption must not count toward the stability period after it.
        _observer.Reset();
        BackOff.Reset(permit.Member);
        if (permit.Before.Own.Count == 0)
        {
            // Clear the back-off now: without a quorum, the waits below that would notice it may be skipped.
            await BackOff.ClearAsync(permit.Member, cancellationToken);
        }

        try
        {
            if (permit.RestartsEtcd && (permit.CanBecomeHealthy || permit.Before.Own.Count > 0))
            {
                await AwaitRestartAsync(permit.Member, permit.Before, permit.AllowedAt, cancellationToken);
            }

            if (permit.CanBecomeHealthy)
            {
                ClusterView view = await WaitUntilHealthyAsync(permit.View!, permit.Member, permit.AllowedAt, cancellationToken);
                if (permit.RestartsEtcd)
                {
                    await DataComparison.CheckStartedAsync(health, view, [permit.Member], log.Warning, cancellationToken);
                }
            }
        }
        catch (EtcdTimeoutException e) when (permit is
        { Before.Manifest: { } old, Change: { ChangesContent: true, Step: FileStep { Effect: StepEffect.RestartsEtcd } manifest } }
            && permit.View?.Find(permit.Member) is { } was && ClusterView.IsHealthy(was))
        {
            if (await CanRollBackAsync(permit, old, cancellationToken)
                && await RollBackAsync(permit, manifest with { Content = Encoding.UTF8.GetBytes(old) }, cancellationToken))
            {
                throw new EtcdTimeoutException(e, EtcdError.ManifestRolledBack, e.Message) { Subject = permit.Member };
            }

            throw;
        }
    }

    /// <summary>
    /// Waits until a restarted member's etcd process is running. Without a quorum a member cannot be healthy, so its process must then stay
    /// up for the stability period: an etcd in a crash loop also runs for a moment.
    /// </summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public async Task<EtcdProcess> AwaitProcessAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        TimeSpan steady = permit.CanBecomeHealthy ? TimeSpan.Zero : settings.StabilityPeriod;
        (EtcdProcess? Process, long Since) seen = (null, 0);
        Poll poll = StartPoll(settings.HealthTimeout + steady);
        while (true)
        {
            EtcdProcess? now = (await ObserveHostAsync(permit.Member, cancellationToken)).Own is [{ } own, ..] ? own : null;
            seen = now is not null && seen.Process?.IsSame(now) == true ? seen : (now, clock.GetTimestamp());
            if (now is not null && clock.GetElapsedTime(seen.Since) >= steady)
            {
                return now;
            }

            if (poll.IsExpired)
            {
                string said = await _reasons.LogAsync(topology, permit.Member, cancellationToken, clock.GetElapsedTime(permit.AllowedAt));
                throw RestartTimedOut(permit.Member, settings.HealthTimeout, said.Length > 0 ? said : "the etcd process does not stay running");
            }

            await BackOff.PollAsync(permit.Member, cancellationToken);
            await poll.PauseAsync(cancellationToken);
        }
    }

    private async Task<(ClusterView View, EtcdQuorumReason Reason)> WaitUntilSafeAsync(
        Disruption disruption, CancellationToken cancellationToken)
    {
        Poll poll = StartPoll(settings.HealthTimeout + settings.StabilityPeriod);
        (bool hasMoved, bool isReported) = (false, false);
        while (true)
        {
            ClusterView view = await _observer.ObserveAsync(disruption.Members, cancellationToken);
            disruption = await DataComparison.WithDivergentMembersAsync(disruption, health, view, cancellationToken);
            EtcdQuorumDecision decision = QuorumRule.Decide(disruption, view, hasMoved ? TimeSpan.Zero : settings.StabilityPeriod);
            if (decision.IsAllowed)
            {
                if (decision.Reason != EtcdQuorumReason.EnoughHealthyMembers
                    || disruption.In(view).FirstOrDefault(m => m.IsLeader) is not { } leader)
                {
                    return (view, decision.Reason);
                }

                if (poll.IsExpired)
                {
                    throw new EtcdClusterException(
                        EtcdError.LeaderTransferFailed, leader.Name, "the member became leader again after every transfer")
                    { Subject = leader };
                }

                _observer.LeaderWasMoved(await LeaderMove.RunAsync(health, view, disruption.Members, null, log.Verbose, cancellationToken));
                hasMoved = true;
            }
            else if (decision.Verdict == EtcdQuorumVerdict.Deny || poll.IsExpired)
            {
                if (!settings.MayLoseQuorum)
                {
                    throw QuorumAtRisk(disruption, decision);
                }

                log.Warning($"{disruption.Names}: {decision.Text}. Continuing because -AllowQuorumLoss was specified.");
                return (view, decision.Reason);
            }
            else if (!isReported && poll.Elapsed >= WarnAfter)
            {
                isReported = true;
                log.Warning($"{disruption.Names}: waiting up to {settings.HealthTimeout.TotalSeconds:0} s, because {decision.Text}.");
            }

            await poll.PauseAsync(PauseAfter(view, poll), cancellationToken);
        }
    }

    private async Task RequirePossibleAsync(Disruption[] disruptions, CancellationToken cancellationToken)
    {
        if (settings.MayLoseQuorum)
        {
            return;
        }

        ClusterView view = await _observer.ObserveAsync([.. disruptions.SelectMany(d => d.Members)], cancellationToken);
        foreach (Disruption planned in disruptions)
        {
            Disruption disruption = await DataComparison.WithDivergentMembersAsync(planned, health, view, cancellationToken);
            if (QuorumRule.Decide(disruption, view, TimeSpan.Zero) is { Verdict: EtcdQuorumVerdict.Deny } decision)
            {
                throw QuorumAtRisk(disruption, decision);
            }
        }
    }

    private async Task<bool> StopBeforeRemovalAsync(EtcdMember member, string id, Disruption removal, CancellationToken cancellationToken)
    {
        if ((await _observer.ObserveAsync([], cancellationToken)).Find(member) is not { ServingState: EtcdServingState.Serving } found
            || found.Id != id)
        {
            return false;
        }

        (ClusterView view, _) = await WaitUntilSafeAsync(removal, cancellationToken);
        string reason = "";
        try
        {
            if (QuorumRule.CanStopBeforeRemoval(member, view))
            {
                HostSession session = await hosts.OpenAsync(member, cancellationToken);
                await PeerCertificate.RequireValidAsync(session, topology, member, clock.GetUtcNow(), cancellationToken);
                await MemberStop.TakeManifestOutAsync(
                    session, topology, member, view.Hosts[member.Name], mayBeCrashing: false, cancellationToken);
                return true;
            }
        }
        catch (EtcdHaException e) when (e.Id is EtcdError.PeerCertificateExpired or EtcdError.EtcdStopTimeout)
        {
            reason = " " + e.Message;
        }

        log.Warning($"{member} is being removed while it is running, so requests that it is processing may fail.{reason}");
        return false;
    }

    private Poll StartPoll(TimeSpan timeout) => new(clock, timeout, settings.PollInterval);

    // Most waits are short, so the first observations follow each other quickly.
    private TimeSpan PauseOf(Poll poll) => poll.Elapsed < 4 * settings.PollInterval ? settings.PollInterval / 4 : settings.PollInterval;

    // Wake up as soon as the stability period ends.
    private TimeSpan PauseAfter(ClusterView view, Poll poll)
        => settings.StabilityPeriod - view.StableFor is { Ticks: > 0 } left && left < settings.PollInterval ? left : PauseOf(poll);

    // A quorum loss counts only if it persists, because an election takes a second or two. IsLost bounds this wait.
    private Task<ClusterView> SettleAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
        => StartPoll(TimeSpan.MaxValue).UntilAsync(
            () => _observer.ObserveAsync(members, cancellationToken),
            view => view.Quorum.HasQuorum != false || IsLost(view),
            cancellationToken);

    // Observe repeatedly, because a busy member may miss a single health check.
    private async Task<bool> IsHealthyAsync(EtcdMember member, ClusterView view, CancellationToken cancellationToken)
    {
        Poll poll = StartPoll(settings.StabilityPeriod);
        while (!Works() && await poll.NextAsync(cancellationToken))
        {
            view = await _observer.ObserveAsync([], cancellationToken);
        }

        return Works();

        bool Works() => view.Find(member) is { } found && ClusterView.IsHealthy(found);
    }

    // Members are changed in parallel while the quorum is lost. Once the quorum returns, any member that may be healthy is needed for it.
    // All members call this concurrently, so each call uses its own observer.
    private async Task<bool> IsNeededForQuorumAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        ClusterView now = await new ClusterObserver(topology, health, hosts, clock).ObserveAsync([], cancellationToken);
        return now.Quorum.HasQuorum == true && now.Find(member) is not { ServingState: EtcdServingState.NotServing };
    }

    private bool IsLost(ClusterView view) => view.IsQuorumLost(settings.StabilityPeriod) || view.IsNothingRunning;

    private async Task AwaitRestartAsync(EtcdMember member, HostEtcd before, long changedAt, CancellationToken cancellationToken)
    {
        Poll poll = StartPoll(settings.RestartTimeout);
        while (await ObserveHostAsync(member, cancellationToken) is var now && (now.Own is not [{ } etcd] || before.Own.Any(etcd.IsSame)))
        {
            if (poll.IsExpired)
            {
                string said = await _reasons.LogAsync(topology, member, cancellationToken, clock.GetElapsedTime(changedAt));
                string why = now.Own.Count > 0 ? "the kubelet did not restart etcd"
                    : said.Length > 0 ? said : "the kubelet did not start etcd";
                throw RestartTimedOut(member, settings.RestartTimeout, why);
            }

            await BackOff.PollAsync(member, cancellationToken);
            await poll.PauseAsync(PauseOf(poll), cancellationToken);
        }
    }

    private static EtcdClusterException QuorumAtRisk(Disruption disruption, EtcdQuorumDecision decision)
        => new(EtcdError.QuorumAtRisk, disruption.Names, decision.Text, decision.Remedy) { Subject = decision };

    private static EtcdTimeoutException RestartTimedOut(EtcdMember member, TimeSpan limit, string why)
        => new(EtcdError.MemberRestartTimeout, member.Name, limit.TotalSeconds, why) { Subject = member };

    // The cluster must stay healthy for the whole stability period. A bad manifest may fail only at the first write, and a restarted
    // kubelet stops pods that have no manifest a few seconds after its start.
    private async Task<ClusterView> WaitUntilHealthyAsync(
        ClusterView before, EtcdMember member, long changedAt, CancellationToken cancellationToken, bool isOldManifest = false)
    {
        TimeSpan steady = isOldManifest ? TimeSpan.Zero : settings.StabilityPeriod;
        HashSet<string> served =
            [.. before.Quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving).Select(m => m.Name)];
        Poll poll = StartPoll(settings.HealthTimeout + steady);
        while (true)
        {
            ClusterView now = await _observer.ObserveAsync([], cancellationToken);
            RequireSameMembers(before.Quorum, now.Quorum, member);
            EtcdQuorumMember[] missing =
            [
                .. now.Quorum.Members.Where(m => !ClusterView.IsHealthy(m)
                    && (m.Member?.Name == member.Name || served.Contains(m.Name))),
            ];
            string raised = isOldManifest ? "" : string.Join(", ", now.Alarms.Except(before.Alarms));
            if (raised.Length > 0)
            {
                string why = $"etcd raised the alarm {raised}, which stays active until you run Clear-EtcdAlarm";
                throw RestartTimedOut(member, poll.Elapsed, why);
            }

            if (missing.Length == 0 && now.Quorum.HasQuorum == true && now.StableFor >= steady)
            {
                return now;
            }

            if (poll.IsExpired)
            {
                IEnumerable<EtcdEndpointHealth> rows = missing.Select(m => m.Health).OfType<EtcdEndpointHealth>();
                string why = missing.Length == 0 ? "the leader keeps changing"
                    : await _reasons.OfAsync(topology, rows, cancellationToken, clock.GetElapsedTime(changedAt));
                throw RestartTimedOut(member, settings.HealthTimeout, why);
            }

            if (missing.Any(m => m.Member?.Name == member.Name))
            {
                await BackOff.PollAsync(member, cancellationToken);
            }

            await poll.PauseAsync(PauseAfter(now, poll), cancellationToken);
        }
    }

    // A member that has left the member list is not reported as unhealthy, so the health check alone would miss the loss.
    private static void RequireSameMembers(EtcdQuorum before, EtcdQuorum now, EtcdMember member)
    {
        if (before.IsMemberListKnown && now.IsMemberListKnown && !before.Members.Select(m => m.Id).ToHashSet().SetEquals(now.Members.Select(m => m.Id)))
        {
            throw new EtcdClusterException(EtcdError.MemberListChanged, member.Name, List(before), List(now)) { Subject = now };
        }

        static string List(EtcdQuorum cluster) => string.Join(", ", cluster.Members.Select(m => $"{m.Name} ({m.Id})"));
    }

    // A rollback is unsafe if another member is the unhealthy one, because the quorum may then depend on the changed member. It is also
    // impossible if the cluster version is a newer minor version than the old manifest's.
    private async Task<bool> CanRollBackAsync(DisruptionPermit permit, string old, CancellationToken cancellationToken)
    {
        EtcdMember member = permit.Member;
        if (permit.Before.ForcesNewCluster)
        {
            return false;
        }

        var restart = new Disruption(EtcdQuorumStep.Restart, member);

        // Retry for a while, because a leader election may be in progress.
        Poll poll = StartPoll(settings.StabilityPeriod);
        do
        {
            ClusterView now = await _observer.ObserveAsync([member], cancellationToken);
            if (now.Hosts.GetValueOrDefault(member.Name)?.Own is [{ } etcd] && permit.Before.Own.Any(etcd.IsSame))
            {
                // The kubelet has not restarted etcd yet, so restoring the old manifest disrupts nothing.
                return true;
            }

            if (now.Find(member) is { } own && ClusterView.IsHealthy(own) && now.Quorum.Members.Any(m => m != own && !ClusterView.IsHealthy(m)))
            {
                return false;
            }

            bool mayServe = now.Quorum.HasQuorum == true && now.Find(member) is not { ServingState: EtcdServingState.NotServing };
            if (!mayServe || settings.MayLoseQuorum || QuorumRule.Decide(restart, now, TimeSpan.Zero).IsAllowed)
            {
                string? version = now.Endpoint is { } endpoint
                    ? await health.ClusterVersionAsync(topology, endpoint, cancellationToken) : null;
                return !(EtcdImage.MinorOf(version) > RestartRule.VersionOf(old)?.Minor);
            }
        }
        while (await poll.NextAsync(cancellationToken));
        return false;
    }

    private async Task<bool> RollBackAsync(DisruptionPermit permit, FileStep manifest, CancellationToken cancellationToken)
    {
        log.Warning($"{permit.Member}: etcd did not become healthy. Rolling back to the old manifest.");
        HostEtcd failed = await ObserveHostAsync(permit.Member, cancellationToken);
        HostSession session = await hosts.OpenAsync(permit.Member, cancellationToken);
        HostState state = await session.ObserveAsync([manifest], cancellationToken);
        long changedAt = clock.GetTimestamp();
        BackOff.Reset(permit.Member);
        await session.PlaceAsync(StepComparer.Compare([manifest], state), state, cancellationToken);
        try
        {
            await AwaitRestartAsync(permit.Member, failed, changedAt, cancellationToken);
            await WaitUntilHealthyAsync(permit.View!, permit.Member, changedAt, cancellationToken, isOldManifest: true);
            return true;
        }
        catch (EtcdTimeoutException)
        {
            return false;
        }
    }
}
