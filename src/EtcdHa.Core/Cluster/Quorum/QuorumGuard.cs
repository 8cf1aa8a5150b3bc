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
/// The one door to a running etcd: whatever ends or restarts one passes here first, on a view made just before, and is proven here
/// afterwards. One disturbance at a time, under the locks of the cluster's hosts.
/// </summary>
internal sealed class QuorumGuard(
    EtcdTopology topology, ClusterHosts hosts, IEtcdClusterClient health, OperationSettings settings, OperationLog log,
    TimeProvider clock)
{
    private static readonly TimeSpan HostTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StoppedVoterTime = TimeSpan.FromSeconds(15);

    // A longer wait gets a warning, because the command would seem to hang.
    private static readonly TimeSpan SilentTime = TimeSpan.FromSeconds(10);

    private readonly ClusterObserver _observer = new(topology, health, hosts, clock);
    private readonly HealthReasons _reasons = new(hosts);
    private ClusterView? _lost;

    /// <summary>For callers that wait for a member after <see cref="WaitForRecoveryAsync"/>.</summary>
    public CrashBackOff BackOff { get; } = new(topology, hosts, log, clock);

    public Task<ClusterView> ObserveAsync(IReadOnlyList<EtcdMember> hostsOf, CancellationToken cancellationToken)
        => _observer.ObserveAsync(hostsOf, cancellationToken);

    public async Task<HostEtcd> ObserveHostAsync(EtcdMember member, CancellationToken cancellationToken)
        => await (await hosts.OpenAsync(member, cancellationToken)).QueryAsync(HostEtcd.Query(topology, member), cancellationToken);

    /// <summary>Refuses when a check of <see cref="NextStartRule"/> fails for one of the members. Skips hosts that cannot be
    /// reached.</summary>
    /// <exception cref="EtcdHostException">The refusal; nothing was changed.</exception>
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
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>; nothing was changed.</exception>
    public Task RequirePossibleAsync(Disruption disruption, CancellationToken cancellationToken)
        => RequirePossibleAsync([disruption], cancellationToken);

    /// <summary>The same for members that are disrupted one at a time.</summary>
    public Task RequirePossibleAsync(EtcdQuorumStep step, IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
        => RequirePossibleAsync([.. members.Select(member => new Disruption(step, member) { NeedsKubelet = false })], cancellationToken);

    /// <summary>Takes the locks of all hosts that can be reached. Two runs that each hold a majority have one in common: so a host that
    /// cannot be reached keeps nobody from working, and no two work at the same time.</summary>
    /// <param name="members">Those to be worked on.</param>
    /// <exception cref="EtcdLockException">Another run works on one of the hosts; nothing was touched.</exception>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>: too few hosts can be reached.</exception>
    public async Task LockAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        int all = topology.Members.Count;
        int locked = await ClusterLock.AcquireReachableAsync(hosts, topology.Members, cancellationToken);
        if (locked <= all / 2 && !settings.MayLoseQuorum)
        {
            string names = string.Join(", ", members.Select(m => m.Name));
            string why = $"only {locked} of {all} hosts can be reached by SSH, so that another run at work cannot be excluded";
            throw new EtcdClusterException(
                EtcdError.QuorumNotKept, names, why, "Make a majority of the hosts reachable.")
            { Subject = topology };
        }
    }

    /// <summary>
    /// Does something that disturbs each of some members, one after the other: those that do not serve, then followers, then the leader.
    /// After one that fails no other is touched. Where the quorum is lost already they are done together: nothing can be taken away any
    /// more, and what is done may bring it back. Those that serve again before it is their turn wait for it after all.
    /// </summary>
    /// <param name="disrupt">Disturbs one; a <see cref="QuorumGuardHook"/> leads it through <see cref="BeginDisruptionAsync"/>.</param>
    /// <param name="skipped">Told of a member that was not touched, and which one failed before it.</param>
    /// <param name="areCutOff">True: it is known why members let nobody in, and that they will not: who cannot be asked does not
    /// serve.</param>
    /// <param name="step">What is done to each.</param>
    /// <exception cref="EtcdLockException">Another run works on one of the hosts; nothing was touched.</exception>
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
            log.Warning("The cluster has lost its quorum: the members are worked on together, without waiting for a health that this may "
                + "bring back.");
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
                // It takes nothing away, and may serve afterwards.
                not { Service: EtcdMemberService.Serving } => 0,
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

        // Asked before anything of the member is touched, and again before each change that ends its etcd.
        async Task DisruptAsync(EtcdMember member, CancellationToken token)
        {
            await WaitUntilSafeAsync(new Disruption(step, member) { NeedsKubelet = false }, token);
            await disrupt(member, token);
        }
    }

    /// <summary>Waits until members may end, all of them together, and does not come back for them.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>: they may not; nothing was touched.</exception>
    public async Task WaitUntilSafeToStopAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        await LockAsync(members, cancellationToken);
        await WaitUntilSafeAsync(new Disruption(EtcdQuorumStep.Stop, members), cancellationToken);
    }

    /// <summary>Defragments a member's database, during which it answers nobody, and waits until it serves again, whatever came of
    /// it.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>: another member is not well; nothing was touched.
    /// <c>EtcdNotDefragmented</c>.</exception>
    /// <exception cref="EtcdTimeoutException"><c>EtcdNotBack</c>.</exception>
    /// <returns>How long it took.</returns>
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
            _observer.Forget();
            return AwaitServiceAsync(view, member, start, cancellationToken);
        }
    }

    /// <summary>Changes who the members are, and sees it done. After an answer that was lost, or a refusal that may pass, the list is
    /// looked at before anything is sent again. The hosts' locks are held.</summary>
    /// <param name="step">What it means for the quorum.</param>
    /// <param name="refusal">Asked just before it is sent: why it must not be any more; null: it may.</param>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>, <c>EtcdMembersNotChanged</c>: etcd refuses it.</exception>
    public async Task<ClusterView> ChangeMembersAsync(
        MemberChange change, Disruption step, CancellationToken cancellationToken,
        Func<ClusterView, EtcdClusterException?>? refusal = null)
    {
        Poll poll = StartPoll(settings.HealthTimeout);
        while (true)
        {
            ClusterView view = await _observer.ObserveAsync([], cancellationToken);
            if (view.Quorum.IsListKnown && change.IsDone(view.Quorum.Members))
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
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>, <c>EtcdMembersNotChanged</c>.</exception>
    public async Task<ClusterView> RemoveAsync(EtcdMember member, string id, CancellationToken cancellationToken)
    {
        (var change, var removal) = (new MemberRemoved(id), new Disruption(EtcdQuorumStep.Remove, member));
        if (!await StopBeforeRemovalAsync(member, id, removal, cancellationToken))
        {
            return await ChangeMembersAsync(change, removal, cancellationToken);
        }

        // The stopped member still counts for the quorum. So there is no second stability period, and the attempts end early.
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
                log.Warning($"{member} is not healthy again: {e.Message} Run Get-EtcdMember to see its state.");
            }

            throw;
        }
    }

    /// <summary>Waits until a member may be disturbed. A leader has handed its leadership to another member then.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>: it may not; nothing was touched.</exception>
    /// <exception cref="EtcdCertificateException"><c>PeerCertificateExpired</c>: it would not be let in again; nothing was
    /// touched.</exception>
    /// <exception cref="EtcdHostException"><c>HostAuthorityInUse</c>, and those of <see cref="RestartRule"/> and
    /// <see cref="NextStartRule"/>; nothing was touched.</exception>
    public async Task<DisruptionPermit> BeginDisruptionAsync(DisruptionPermit asked, CancellationToken cancellationToken)
    {
        EtcdMember member = asked.Member;
        if (asked.KeepsManifest && NextStartRule.Refusal(hosts.NameOf(member), topology, member, asked.Before) is { } danger)
        {
            throw danger;
        }

        if (_lost is not null && await ServesAgainAsync(member, cancellationToken))
        {
            throw new DisruptionDeferredException();
        }

        if (asked.Change.Step.Effect == StepEffect.RestartsEtcd && _lost is null && !settings.MayLoseQuorum)
        {
            HostSession session = await hosts.OpenAsync(member, cancellationToken);
            await PeerCertificate.RequireValidAsync(session, topology, member, clock.GetUtcNow(), cancellationToken);
        }

        bool needsKubelet = asked.Change.Step.Effect != StepEffect.RestartsKubelet;
        var restart = new Disruption(EtcdQuorumStep.Restart, member) { NeedsKubelet = needsKubelet };
        (ClusterView view, EtcdQuorumReason reason) =
            _lost is { } lost ? (lost, EtcdQuorumReason.QuorumIsLost) : await WaitUntilSafeAsync(restart, cancellationToken);

        // Who serves clients of this CA runs with it: then its file is what is wrong, and is put right.
        if (asked.Change.Step.Effect == StepEffect.ReplacesCa && !settings.MayLoseQuorum
            && !await ServesAsync(member, view, cancellationToken))
        {
            throw new EtcdHostException(EtcdError.HostAuthorityInUse, hosts.NameOf(member), asked.Change.Path) { Subject = member };
        }

        string? manifest = asked.Change.Step is FileStep { Effect: StepEffect.RestartsEtcd } file
            ? Encoding.UTF8.GetString(file.Content.Span) : null;
        EtcdHostException? refusal = manifest is null ? null
            : RestartRule.Refusal(hosts.NameOf(member), member, manifest, asked.Before, view)
                ?? NextStartRule.WithNewManifest(hosts.NameOf(member), topology, member, asked.Before);
        return refusal is null ? asked with { View = view, Reason = reason, AllowedAt = clock.GetTimestamp() } : throw refusal;
    }

    /// <summary>Looks, on the way to etcd 3.6, whether that will start with the member's data. For that the member is stopped, and started
    /// with its new manifest.</summary>
    /// <param name="permit">The change of its manifest, which was allowed.</param>
    /// <exception cref="EtcdHostException"><c>EtcdV2StoreInUse</c>: it will not; the member serves with its old manifest.</exception>
    public async Task CheckV2StoreAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        if (!settings.ChecksV2Store || permit is not { RestartsEtcd: true, Before.Manifest: { } old, Change.Step: FileStep step })
        {
            return;
        }

        string manifest = Encoding.UTF8.GetString(step.Content.Span);

        // The newest etcd 3.5 of the two has the etcdutl that looks.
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
                // That may have taken a minute or more.
                await WaitUntilSafeAsync(new Disruption(EtcdQuorumStep.Restart, member), cancellationToken);
            }

            string? untold = tool is null ? $"nothing on its host runs an etcdutl of {image} that can look"
                : await MemberRestart.CheckV2StoreAsync(session, topology, permit, manifest, tool, cancellationToken);
            if (untold is not null)
            {
                log.Warning($"{member}: whether etcd 3.6 will start with its data could not be told: {untold}. Where clients of etcd 2 "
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
    /// Waits until a member that was disturbed is back: where its manifest changed another process, and in any case every member that
    /// served before. One that does not come back gets its old manifest again, where that takes nothing away.
    /// </summary>
    /// <exception cref="EtcdTimeoutException"><c>EtcdNotBack</c>, <c>EtcdOldManifestBack</c>.</exception>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListChanged</c>.</exception>
    public async Task WaitForRecoveryAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        log.Verbose($"{permit.Member}: waiting until etcd is back");

        // What was seen before the disturbance does not tell that the cluster is steady after it.
        _observer.Forget();
        BackOff.Reset(permit.Member);
        if (permit.Before.Own.Count == 0)
        {
            // Without a quorum there may be no wait in which the back-off would be noticed.
            await BackOff.ClearAsync(permit.Member, cancellationToken);
        }

        try
        {
            if (permit.RestartsEtcd && (permit.CanServe || permit.Before.Own.Count > 0))
            {
                await AwaitRestartAsync(permit.Member, permit.Before, permit.AllowedAt, cancellationToken);
            }

            if (permit.CanServe)
            {
                ClusterView view = await AwaitServiceAsync(permit.View!, permit.Member, permit.AllowedAt, cancellationToken);
                if (permit.RestartsEtcd)
                {
                    await DataComparison.CheckStartedAsync(health, view, [permit.Member], log.Warning, cancellationToken);
                }
            }
        }
        catch (EtcdTimeoutException e) when (permit is
        { Before.Manifest: { } old, Change: { HasOtherBytes: true, Step: FileStep { Effect: StepEffect.RestartsEtcd } manifest } }
            && permit.View?.Find(permit.Member) is { } was && ClusterView.Works(was))
        {
            if (await MayPutBackAsync(permit, old, cancellationToken)
                && await PutBackAsync(permit, manifest with { Content = Encoding.UTF8.GetBytes(old) }, cancellationToken))
            {
                throw new EtcdTimeoutException(e, EtcdError.EtcdOldManifestBack, e.Message) { Subject = permit.Member };
            }

            throw;
        }
    }

    /// <summary>Waits until the etcd of a member that was restarted runs. Without a quorum a member cannot be healthy, so its process must
    /// then stay up for the stability period: an etcd in a crash loop also runs for a moment.</summary>
    /// <exception cref="EtcdTimeoutException"><c>EtcdNotBack</c>.</exception>
    public async Task<EtcdProcess> AwaitProcessAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        TimeSpan steady = permit.CanServe ? TimeSpan.Zero : settings.StabilityPeriod;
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
                throw NotBack(permit.Member, settings.HealthTimeout, said.Length > 0 ? said : "it does not keep running");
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
                if (decision.Reason != EtcdQuorumReason.OthersServe
                    || disruption.In(view).FirstOrDefault(m => m.IsLeader) is not { } leader)
                {
                    return (view, decision.Reason);
                }

                if (poll.IsExpired)
                {
                    throw new EtcdClusterException(
                        EtcdError.EtcdLeaderNotMoved, leader.Name, "it leads again each time")
                    { Subject = leader };
                }

                _observer.LeaderWasMoved(await LeaderMove.RunAsync(health, view, disruption.Members, null, log.Verbose, cancellationToken));
                hasMoved = true;
            }
            else if (decision.Verdict == EtcdQuorumVerdict.No || poll.IsExpired)
            {
                if (!settings.MayLoseQuorum)
                {
                    throw NotKept(disruption, decision);
                }

                log.Warning($"{disruption.Names}: {decision.Text}. It goes on all the same, as -AllowQuorumLoss says.");
                return (view, decision.Reason);
            }
            else if (!isReported && poll.Elapsed >= SilentTime)
            {
                isReported = true;
                log.Warning($"{disruption.Names}: waiting up to {settings.HealthTimeout.TotalSeconds:0} s, as {decision.Text}.");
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
            if (QuorumRule.Decide(disruption, view, TimeSpan.Zero) is { Verdict: EtcdQuorumVerdict.No } decision)
            {
                throw NotKept(disruption, decision);
            }
        }
    }

    private async Task<bool> StopBeforeRemovalAsync(EtcdMember member, string id, Disruption removal, CancellationToken cancellationToken)
    {
        if ((await _observer.ObserveAsync([], cancellationToken)).Find(member) is not { Service: EtcdMemberService.Serving } found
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
        catch (EtcdHaException e) when (e.Id is EtcdError.PeerCertificateExpired or EtcdError.EtcdStillRuns)
        {
            reason = " " + e.Message;
        }

        log.Warning($"{member} is removed while it runs, so requests that it is processing may fail.{reason}");
        return false;
    }

    private Poll StartPoll(TimeSpan timeout) => new(clock, timeout, settings.PollInterval);

    // Most waits are short, so the first observations follow each other quickly.
    private TimeSpan PauseOf(Poll poll) => poll.Elapsed < 4 * settings.PollInterval ? settings.PollInterval / 4 : settings.PollInterval;

    // Wake up as soon as the stability period ends.
    private TimeSpan PauseAfter(ClusterView view, Poll poll)
        => settings.StabilityPeriod - view.SteadyFor is { Ticks: > 0 } left && left < settings.PollInterval ? left : PauseOf(poll);

    // A loss of the quorum counts only when it lasts: an election takes a second or two. IsLost bounds this wait.
    private Task<ClusterView> SettleAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
        => StartPoll(TimeSpan.MaxValue).UntilAsync(
            () => _observer.ObserveAsync(members, cancellationToken),
            view => view.Quorum.HasQuorum != false || IsLost(view),
            cancellationToken);

    // One observation may miss a busy member.
    private async Task<bool> ServesAsync(EtcdMember member, ClusterView view, CancellationToken cancellationToken)
    {
        Poll poll = StartPoll(settings.StabilityPeriod);
        while (!Works() && await poll.NextAsync(cancellationToken))
        {
            view = await _observer.ObserveAsync([], cancellationToken);
        }

        return Works();

        bool Works() => view.Find(member) is { } found && ClusterView.Works(found);
    }

    // Members are worked on together while the quorum is lost; when that is over, one that may serve is needed. All ask this at the same
    // time, each with a look of its own.
    private async Task<bool> ServesAgainAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        ClusterView now = await new ClusterObserver(topology, health, hosts, clock).ObserveAsync([], cancellationToken);
        return now.Quorum.HasQuorum == true && now.Find(member) is not { Service: EtcdMemberService.NotServing };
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
                string why = now.Own.Count > 0 ? "the kubelet did not restart it" : said.Length > 0 ? said : "the kubelet did not start it";
                throw NotBack(member, settings.RestartTimeout, why);
            }

            await BackOff.PollAsync(member, cancellationToken);
            await poll.PauseAsync(PauseOf(poll), cancellationToken);
        }
    }

    private static EtcdClusterException NotKept(Disruption disruption, EtcdQuorumDecision decision)
        => new(EtcdError.QuorumNotKept, disruption.Names, decision.Text, decision.Remedy) { Subject = decision };

    private static EtcdTimeoutException NotBack(EtcdMember member, TimeSpan limit, string why)
        => new(EtcdError.EtcdNotBack, member.Name, limit.TotalSeconds, why) { Subject = member };

    // What was done is tried for as long as a cluster must be steady: a manifest that does not do may show it only once etcd is written to,
    // and a kubelet ends what it does not find in its folder some seconds after its start.
    private async Task<ClusterView> AwaitServiceAsync(
        ClusterView before, EtcdMember member, long changedAt, CancellationToken cancellationToken, bool isOldManifest = false)
    {
        TimeSpan steady = isOldManifest ? TimeSpan.Zero : settings.StabilityPeriod;
        HashSet<string> served =
            [.. before.Quorum.Members.Where(m => m.Service == EtcdMemberService.Serving).Select(m => m.Name)];
        Poll poll = StartPoll(settings.HealthTimeout + steady);
        while (true)
        {
            ClusterView now = await _observer.ObserveAsync([], cancellationToken);
            RequireSameMembers(before.Quorum, now.Quorum, member);
            EtcdQuorumMember[] missing =
            [
                .. now.Quorum.Members.Where(m => !ClusterView.Works(m)
                    && (m.Member?.Name == member.Name || served.Contains(m.Name))),
            ];
            string raised = isOldManifest ? "" : string.Join(", ", now.Alarms.Except(before.Alarms));
            if (raised.Length > 0)
            {
                string why = $"it raised the alarm {raised}, which stays until it is disarmed (Clear-EtcdAlarm)";
                throw NotBack(member, poll.Elapsed, why);
            }

            if (missing.Length == 0 && now.Quorum.HasQuorum == true && now.SteadyFor >= steady)
            {
                return now;
            }

            if (poll.IsExpired)
            {
                IEnumerable<EtcdEndpointHealth> rows = missing.Select(m => m.Health).OfType<EtcdEndpointHealth>();
                string why = missing.Length == 0 ? "who leads changes all the time"
                    : await _reasons.OfAsync(topology, rows, cancellationToken, clock.GetElapsedTime(changedAt));
                throw NotBack(member, settings.HealthTimeout, why);
            }

            if (missing.Any(m => m.Member?.Name == member.Name))
            {
                await BackOff.PollAsync(member, cancellationToken);
            }

            await poll.PauseAsync(PauseAfter(now, poll), cancellationToken);
        }
    }

    // A member that left the list is not among those that fail to serve, so the health alone would not show the loss.
    private static void RequireSameMembers(EtcdQuorum before, EtcdQuorum now, EtcdMember member)
    {
        if (before.IsListKnown && now.IsListKnown && !before.Members.Select(m => m.Id).ToHashSet().SetEquals(now.Members.Select(m => m.Id)))
        {
            throw new EtcdClusterException(EtcdError.EtcdMemberListChanged, member.Name, List(before), List(now)) { Subject = now };
        }

        static string List(EtcdQuorum cluster) => string.Join(", ", cluster.Members.Select(m => $"{m.Name} ({m.Id})"));
    }

    // Another member may be what is not well: then the one that was changed may hold the quorum. And an etcd does not start in a cluster
    // that works as a newer minor.
    private async Task<bool> MayPutBackAsync(DisruptionPermit permit, string old, CancellationToken cancellationToken)
    {
        EtcdMember member = permit.Member;
        if (permit.Before.ForcesNewCluster)
        {
            return false;
        }

        var restart = new Disruption(EtcdQuorumStep.Restart, member);

        // The leader may be changing at this moment.
        Poll poll = StartPoll(settings.StabilityPeriod);
        do
        {
            ClusterView now = await _observer.ObserveAsync([member], cancellationToken);
            if (now.Hosts.GetValueOrDefault(member.Name)?.Own is [{ } etcd] && permit.Before.Own.Any(etcd.IsSame))
            {
                // The kubelet has not restarted it yet: the old manifest ends nothing.
                return true;
            }

            if (now.Find(member) is { } own && ClusterView.Works(own) && now.Quorum.Members.Any(m => m != own && !ClusterView.Works(m)))
            {
                return false;
            }

            bool mayServe = now.Quorum.HasQuorum == true && now.Find(member) is not { Service: EtcdMemberService.NotServing };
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

    private async Task<bool> PutBackAsync(DisruptionPermit permit, FileStep manifest, CancellationToken cancellationToken)
    {
        log.Warning($"{permit.Member}: etcd did not come back; its old manifest is put in its place again.");
        HostEtcd failed = await ObserveHostAsync(permit.Member, cancellationToken);
        HostSession session = await hosts.OpenAsync(permit.Member, cancellationToken);
        HostState state = await session.ObserveAsync([manifest], cancellationToken);
        long changedAt = clock.GetTimestamp();
        BackOff.Reset(permit.Member);
        await session.PlaceAsync(StepComparer.Compare([manifest], state), state, cancellationToken);
        try
        {
            await AwaitRestartAsync(permit.Member, failed, changedAt, cancellationToken);
            await AwaitServiceAsync(permit.View!, permit.Member, changedAt, cancellationToken, isOldManifest: true);
            return true;
        }
        catch (EtcdTimeoutException)
        {
            return false;
        }
    }
}
