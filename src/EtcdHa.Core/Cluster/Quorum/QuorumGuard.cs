using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Protects the quorum. Before etcd is stopped or restarted, the guard waits until the rules in this folder allow it for the observed
/// cluster. Afterwards, it verifies that the member has recovered. Only one member is disrupted at a time, and the hosts are locked
/// meanwhile.
/// </summary>
internal sealed class QuorumGuard(
    EtcdTopology topology, ClusterHosts hosts, IEtcdClusterClient health, OperationSettings settings, OperationLog log,
    TimeProvider clock)
{
    private static readonly TimeSpan HostTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StoppedVoterTime = TimeSpan.FromSeconds(15);

    // A longer wait prints a warning, so that the command does not seem to hang.
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(10);

    private readonly ClusterObserver _observer = new(topology, health, hosts, clock);
    private readonly UnhealthyReasons _reasons = new(hosts);
    private ClusterView? _lost;
    private ParallelRestarts? _parallel;

    /// <summary>For callers that wait for a member to start without <see cref="WaitForRecoveryAsync"/>.</summary>
    public CrashBackOff BackOff { get; } = new(topology, hosts, log, clock);

    public Task<ClusterView> ObserveAsync(IReadOnlyList<EtcdMember> hostsOf, CancellationToken cancellationToken)
        => _observer.ObserveAsync(hostsOf, cancellationToken);

    public async Task<HostEtcd> ObserveHostAsync(EtcdMember member, CancellationToken cancellationToken)
        => await (await hosts.OpenAsync(member, cancellationToken)).QueryAsync(HostEtcd.Query(topology, member), cancellationToken);

    /// <summary>Runs a check of <see cref="NextStartRule"/> on the members' hosts. Unreachable hosts are skipped.</summary>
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

    /// <summary>
    /// Checks in advance that a disruption would not endanger the quorum. Temporary health problems are ignored, so the caller must check
    /// again just before it changes the member.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>; nothing was changed.</exception>
    public Task RequirePossibleAsync(Disruption disruption, CancellationToken cancellationToken)
        => RequirePossibleAsync([disruption], cancellationToken);

    /// <summary>Checks in advance that the members can be disrupted one at a time. Temporary health problems are ignored.</summary>
    public Task RequirePossibleAsync(EtcdQuorumAction step, IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
        => RequirePossibleAsync([.. members.Select(member => new Disruption(step, member) { NeedsKubelet = false })], cancellationToken);

    /// <summary>Locks every reachable host. A majority is sufficient, because any two majorities have a host in common.</summary>
    /// <param name="members">The members that will be changed.</param>
    /// <exception cref="EtcdLockException">Another command has locked one of the hosts; nothing was changed.</exception>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: too few hosts are reachable.</exception>
    public async Task LockAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        int all = topology.Members.Count;
        int locked = await ClusterLock.AcquireReachableAsync(hosts, topology.Members, cancellationToken);
        if (!QuorumRule.IsMajority(locked, all) && !settings.MayLoseQuorum)
        {
            string names = string.Join(", ", members.Select(m => m.Name));
            string why = $"only {locked} of {all} hosts are reachable over SSH, "
                + "so EtcdHa cannot rule out that another EtcdHa command is changing the cluster";
            throw new EtcdClusterException(
                EtcdError.QuorumAtRisk, names, why, "Make a majority of the hosts reachable over SSH.")
            { Subject = topology };
        }
    }

    /// <summary>
    /// Restarts or stops members one at a time: first unhealthy members, then followers, then the leader. After a failure, the rest are
    /// skipped. Without a quorum, all members are handled in parallel, because the cluster is unavailable anyway and the restarts may
    /// restore it. If the quorum returns, the healthy members are again handled one at a time.
    /// </summary>
    /// <param name="disrupt">Restarts or stops one member. It must use a <see cref="QuorumGuardHook"/>, which calls
    /// <see cref="BeginDisruptionAsync"/>.</param>
    /// <param name="skipped">Receives each skipped member, and the member that failed.</param>
    /// <param name="areCutOff">Whether the members are known to reject all connections. A member that cannot be queried then counts as
    /// unhealthy.</param>
    /// <exception cref="EtcdLockException">Another command has locked one of the hosts; nothing was changed.</exception>
    public async Task RollAsync(
        IReadOnlyList<EtcdMember> members, Func<EtcdMember, CancellationToken, Task> disrupt, Action<EtcdMember, Exception> failed,
        Action<EtcdMember, EtcdMember> skipped, CancellationToken cancellationToken, bool areCutOff = false,
        EtcdQuorumAction step = EtcdQuorumAction.Restart)
    {
        await LockAsync(members, cancellationToken);
        ClusterView view = await SettleAsync(members, cancellationToken);
        List<EtcdMember> left = [.. members];
        ParallelRestarts? parallel = null;
        if (IsLost(view) || (areCutOff && view.Quorum.Serving == 0))
        {
            log.Warning("The cluster has lost its quorum. The members are changed in parallel, without waiting for the cluster to be "
                + "healthy, because this change may restore the quorum.");
            _lost = view;
            parallel = _parallel = new(members);
            left = await parallel.RunAsync(member => HostWork.TryAsync(member, failed, disrupt, cancellationToken));
            _lost = null;
            view = left.Count > 0 ? await _observer.ObserveAsync([], cancellationToken) : view;
        }

        while (left.Count > 0)
        {
            EtcdMember next = left.MinBy(m => view.Find(m) switch
            {
                // Unhealthy members serve no clients anyway, and a restart may fix them.
                not { ServingState: EtcdServingState.Serving } => 0,
                { IsLeader: true } => 2,
                _ => 1,
            })!;
            left.Remove(next);
            if (!await (parallel?.ResumeAsync(next) ?? HostWork.TryAsync(next, failed, DisruptAsync, cancellationToken)))
            {
                left.ForEach(member => skipped(member, next));
                return;
            }

            view = left.Count > 0 ? await _observer.ObserveAsync([], cancellationToken) : view;
        }

        // If the callback makes several changes that stop etcd, the quorum is checked again before each of them.
        async Task DisruptAsync(EtcdMember member, CancellationToken token)
        {
            await WaitUntilSafeAsync(new Disruption(step, member) { NeedsKubelet = false }, token);
            await disrupt(member, token);
        }
    }

    /// <summary>Waits until the caller can stop all the given members at the same time.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: stopping the members is not safe; nothing was changed.</exception>
    public async Task WaitUntilSafeToStopAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        await LockAsync(members, cancellationToken);
        await WaitUntilSafeAsync(new Disruption(EtcdQuorumAction.Stop, members), cancellationToken);
    }

    /// <summary>
    /// Checks that every member can be stopped, before a restore begins the outage and gives up the old cluster's quorum.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>; nothing was changed.</exception>
    /// <returns>The state of the cluster that was checked.</returns>
    public async Task<ClusterView> RequireStoppableForRestoreAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        ClusterView view = await _observer.ObserveAsync(members, cancellationToken);

        // A host on which no etcd runs needs no kubelet to stop it.
        var stop = new Disruption(EtcdQuorumAction.Stop, [.. members.Where(m => view.Hosts.GetValueOrDefault(m.Name)?.All.Count != 0)]);
        EtcdQuorumDecision decision = QuorumRule.Decide(stop, view, TimeSpan.Zero);
        return decision.Reason is EtcdQuorumReason.KubeletDown or EtcdQuorumReason.MultipleEtcdProcesses
            ? throw stop.Refusal(decision)
            : view;
    }

    /// <summary>
    /// Defragments a member's database, and waits until the member is healthy again, even after a failure. The member serves no requests
    /// meanwhile.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: another member is unhealthy; nothing was changed.
    /// <c>DefragmentationFailed</c>.</exception>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    /// <returns>The duration of the defragmentation.</returns>
    public async Task<TimeSpan> DefragmentAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        var step = new Disruption(EtcdQuorumAction.Defragment, member) { NeedsKubelet = false };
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
    /// Sends a membership change, and retries after a lost response or a temporary error until the member list shows it. The caller must
    /// have locked the hosts.
    /// </summary>
    /// <param name="step">The effect of the change on the quorum.</param>
    /// <param name="refusal">Runs just before the change is sent, and returns an error to abort it.</param>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: the change would endanger the quorum. <c>MembershipChangeFailed</c>:
    /// etcd refused the change.</exception>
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

    /// <summary>
    /// Removes a member. If the quorum allows it, a healthy member is stopped first, because its pending requests would otherwise fail with
    /// "raft: stopped", which clients do not retry. If the removal fails, the member is started again.
    /// </summary>
    /// <param name="id">The member's ID, in hex.</param>
    /// <param name="service">Stops and starts the member if another tool manages it; otherwise null.</param>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>, <c>MembershipChangeFailed</c>.</exception>
    public async Task<ClusterView> RemoveAsync(
        EtcdMember member, string id, CancellationToken cancellationToken, IMemberService? service = null)
    {
        (var change, var removal) = (new MemberRemoved(id), new Disruption(EtcdQuorumAction.Remove, member));
        if (!await StopBeforeRemovalAsync(member, id, removal, service, cancellationToken))
        {
            return await ChangeMembersAsync(change, removal, cancellationToken);
        }

        // The cluster tolerates one failure fewer while the stopped member is still a voter. So use a short timeout and no stability
        // period.
        OperationSettings prompt = settings with { StabilityPeriod = TimeSpan.Zero, HealthTimeout = StoppedVoterTime };
        try
        {
            return await new QuorumGuard(topology, hosts, health, prompt, log, clock).ChangeMembersAsync(
                change, removal, cancellationToken);
        }
        catch (EtcdHaException)
        {
            log.Warning($"{member} was stopped, but its removal from the cluster was not confirmed. Starting the member again.");
            try
            {
                await (service is not null ? StartAsync(member, service, cancellationToken)
                    : MemberStop.StartAsync(this, await hosts.OpenAsync(member, cancellationToken), member, cancellationToken));
            }
            catch (EtcdHaException e)
            {
                log.Warning($"{member} did not become healthy again: {e.Message} Run Get-EtcdMember to see its state.");
            }

            throw;
        }
    }

    /// <summary>Starts a stopped member that another tool manages, and waits until it is healthy.</summary>
    /// <exception cref="EtcdHostException">The errors of <see cref="NextStartRule.WithOtherManager"/>; nothing was changed.</exception>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public async Task StartAsync(EtcdMember member, IMemberService service, CancellationToken cancellationToken)
    {
        await RequireAsync([member], NextStartRule.WithOtherManager, cancellationToken);
        (ClusterView before, long start) = (await _observer.ObserveAsync([], cancellationToken), clock.GetTimestamp());
        await service.StartAsync(cancellationToken);
        await WaitUntilHealthyAsync(before, member, start, cancellationToken);
    }

    /// <summary>Waits until it is safe to disrupt a member. If the member is the leader, leadership is transferred first.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: the disruption is not safe; nothing was changed.</exception>
    /// <exception cref="EtcdCertificateException"><c>PeerCertificateExpired</c>: the peers would reject the restarted member; nothing was
    /// changed.</exception>
    /// <exception cref="EtcdHostException"><c>HostCaInUse</c>, and the errors of <see cref="RestartRule"/> and
    /// <see cref="NextStartRule"/>; nothing was changed.</exception>
    public async Task<DisruptionPermit> BeginDisruptionAsync(DisruptionPermit pending, CancellationToken cancellationToken)
    {
        EtcdMember member = pending.Member;
        if (pending.KeepsManifest && NextStartRule.Refusal(hosts.NameOf(member), topology, member, pending.Before) is { } danger)
        {
            throw danger;
        }

        if (_lost is not null && await IsNeededForQuorumAsync(member, cancellationToken))
        {
            await _parallel!.WaitForTurnAsync(member, cancellationToken);
            pending = pending with { Before = await ObserveHostAsync(member, cancellationToken) };
        }

        if (pending.Change.Step.Effect == StepEffect.RestartsEtcd && _lost is null && !settings.MayLoseQuorum)
        {
            HostSession session = await hosts.OpenAsync(member, cancellationToken);
            await PeerCertificate.RequireValidAsync(session, topology, member, clock.GetUtcNow(), cancellationToken);
        }

        bool needsKubelet = pending.Change.Step.Effect != StepEffect.RestartsKubelet;
        var restart = new Disruption(EtcdQuorumAction.Restart, member) { NeedsKubelet = needsKubelet };
        (ClusterView view, EtcdQuorumReason reason) =
            _lost is { } lost ? (lost, EtcdQuorumReason.QuorumAlreadyLost) : await WaitUntilSafeAsync(restart, cancellationToken);

        // The running etcd may still need the old CA. The health check trusts only the staged CA, so a member that passes it already uses
        // the new one.
        if (pending.Change.Step.Effect == StepEffect.ReplacesCa && !settings.MayLoseQuorum
            && !await IsHealthyAsync(member, view, cancellationToken))
        {
            throw new EtcdHostException(EtcdError.HostCaInUse, hosts.NameOf(member), pending.Change.Path) { Subject = member };
        }

        string? manifest = pending.Change.Step is FileStep { Effect: StepEffect.RestartsEtcd } file
            ? Encoding.UTF8.GetString(file.Content.Span) : null;
        EtcdHostException? refusal = manifest is null ? null
            : RestartRule.Refusal(hosts.NameOf(member), member, manifest, pending.Before, view)
                ?? NextStartRule.WithNewManifest(hosts.NameOf(member), topology, member, pending.Before);
        return refusal is null ? pending with { View = view, Reason = reason, AllowedAt = clock.GetTimestamp() } : throw refusal;
    }

    /// <summary>
    /// Checks a member for v2 data before an upgrade to etcd 3.6, which would not start with it. The member is stopped for the check, and
    /// then started with its new manifest.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>EtcdV2StoreInUse</c>: the member has v2 keys. It was started again with its old
    /// manifest.</exception>
    public async Task CheckV2StoreAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        if (!settings.ChecksV2Store || permit is not { RestartsEtcd: true, Before.Manifest: { } old, Change.Step: FileStep step })
        {
            return;
        }

        string manifest = Encoding.UTF8.GetString(step.Content.Span);

        // The check needs etcdutl from etcd 3.5. Use the new manifest's image if it has that version, and otherwise the old one's.
        const int Minor = EtcdUpgrade.LastWithV2Store;
        string able = RestartRule.VersionOf(manifest)?.Minor == Minor ? manifest : old;
        if (RestartRule.VersionOf(old)?.Minor != Minor || RestartRule.VersionOf(able) < EtcdUpgrade.FirstWithV2StoreCheck
            || ManifestDifference.CommandOf(manifest)?.Contains(EtcdUpgrade.V2StoreWaiver) == true)
        {
            return;
        }

        // If the check finds v2 data, the member must be able to start again with its old manifest.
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
                // Locating etcdutl may have taken a minute or more, so check the quorum again.
                await WaitUntilSafeAsync(new Disruption(EtcdQuorumAction.Restart, member), cancellationToken);
            }

            string? checkFailure = tool is null ? $"the host cannot run 'etcdutl check v2store' from the image {image}"
                : await MemberRestart.CheckV2StoreAsync(session, topology, permit, manifest, tool, cancellationToken);
            if (checkFailure is not null)
            {
                log.Warning($"{member}: could not check whether etcd 3.6 can start with this member's data: {checkFailure}. "
                    + "If etcd v2 clients ever wrote to this cluster, run 'etcdutl check v2store' on a copy of the data first.");
            }
        }
        catch (EtcdHostException e) when (e.Id == EtcdError.EtcdV2StoreInUse)
        {
            await WaitForRecoveryAsync(permit, cancellationToken);
            throw;
        }
    }

    /// <summary>
    /// Waits until every member that was healthy before a restart is healthy again. A changed manifest also needs a new etcd process. If
    /// the member does not recover, its old manifest is restored, unless that would endanger the quorum.
    /// </summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>, <c>ManifestRolledBack</c>.</exception>
    /// <exception cref="EtcdClusterException"><c>MemberListChanged</c>.</exception>
    public async Task WaitForRecoveryAsync(DisruptionPermit permit, CancellationToken cancellationToken)
    {
        log.Verbose($"{permit.Member}: waiting for etcd to become healthy");

        // Only the time after the restart may count toward HealthyPeriod.
        _observer.Reset();
        BackOff.Reset(permit.Member);
        if (permit.Before.Own.Count == 0)
        {
            // etcd may be in CrashLoopBackOff. Do not leave this to AwaitRestartAsync, which may not be called without a quorum.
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
            && permit.View?.IsHealthy(permit.Member) == true)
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
    /// Waits until a restarted member's etcd process is running. A health check cannot confirm the start if the cluster has no quorum,
    /// or if etcd crashed before, because it may answer between two crashes. In these cases, the process must keep running for
    /// <see cref="OperationSettings.StabilityPeriod"/>.
    /// </summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public Task<EtcdProcess> AwaitProcessAsync(DisruptionPermit permit, CancellationToken cancellationToken) => AwaitProcessAsync(
        permit.Member, permit.CanBecomeHealthy && !permit.Before.HasExited ? TimeSpan.Zero : settings.StabilityPeriod, permit.AllowedAt,
        cancellationToken);

    /// <summary>Waits until one etcd process of a member has run for <paramref name="stabilityPeriod"/>.</summary>
    /// <param name="since">A timestamp. The error quotes only the crashes after it.</param>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public async Task<EtcdProcess> AwaitProcessAsync(
        EtcdMember member, TimeSpan stabilityPeriod, long since, CancellationToken cancellationToken)
    {
        (EtcdProcess? Process, long Since) seen = (null, 0);
        Poll poll = StartPoll(settings.HealthTimeout + stabilityPeriod);
        while (true)
        {
            EtcdProcess? now = (await ObserveHostAsync(member, cancellationToken)).Own is [{ } own, ..] ? own : null;
            seen = now is not null && seen.Process?.IsSame(now) == true ? seen : (now, clock.GetTimestamp());
            if (now is not null && clock.GetElapsedTime(seen.Since) >= stabilityPeriod)
            {
                return now;
            }

            if (poll.IsExpired)
            {
                string logErrors = await _reasons.LogAsync(topology, member, cancellationToken, clock.GetElapsedTime(since));
                throw RestartTimedOut(
                    member, settings.HealthTimeout, logErrors.Length > 0 ? logErrors : "the etcd process does not stay running");
            }

            await BackOff.PollAsync(member, cancellationToken);
            await poll.PauseAsync(cancellationToken);
        }
    }

    private async Task<(ClusterView View, EtcdQuorumReason Reason)> WaitUntilSafeAsync(
        Disruption disruption, CancellationToken cancellationToken)
    {
        TimeSpan timeout = settings.HealthTimeout + settings.StabilityPeriod;
        Poll poll = StartPoll(timeout);
        (bool hasMoved, bool isReported) = (false, false);
        while (true)
        {
            ClusterView view = await _observer.ObserveAsync(disruption.Members, cancellationToken);
            disruption = await DataComparison.WithDivergentMembersAsync(disruption, health, view, cancellationToken);
            TimeSpan period = view.Quorum.HasQuorum == false ? settings.StabilityPeriod : settings.HealthyPeriod;
            EtcdQuorumDecision decision = QuorumRule.Decide(disruption, view, hasMoved ? TimeSpan.Zero : period);
            if (decision.IsAllowed)
            {
                if (decision.Reason != EtcdQuorumReason.EnoughHealthyMembers
                    || disruption.In(view).FirstOrDefault(m => m.IsLeader) is not { } leader)
                {
                    return (view, decision.Reason);
                }

                if (!hasMoved)
                {
                    // The leadership transfer gets its own timeout, because waiting for a healthy cluster may have used up the first one.
                    poll = StartPoll(timeout);
                }
                else if (poll.IsExpired)
                {
                    throw new EtcdClusterException(
                        EtcdError.LeaderTransferFailed, leader.Name, "the member became leader again after every leadership transfer")
                    { Subject = leader };
                }

                _observer.LeaderWasMoved(await LeaderMove.RunAsync(health, view, disruption.Members, null, log.Verbose, cancellationToken));
                hasMoved = true;
            }
            else if (decision.Verdict == EtcdQuorumVerdict.Deny || poll.IsExpired)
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
                throw disruption.Refusal(decision);
            }
        }
    }

    private async Task<bool> StopBeforeRemovalAsync(
        EtcdMember member, string id, Disruption removal, IMemberService? service, CancellationToken cancellationToken)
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
            if (service is null ? QuorumRule.CanStopBeforeRemoval(member, view) : QuorumRule.CanStopUnmanaged(member, view))
            {
                HostSession session = await hosts.OpenAsync(member, cancellationToken);
                await PeerCertificate.RequireValidAsync(session, topology, member, clock.GetUtcNow(), cancellationToken);
                await (service?.StopAsync(cancellationToken) ?? MemberStop.TakeManifestOutAsync(
                    session, topology, member, view.Hosts[member.Name], mayBeCrashing: false, cancellationToken));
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

    // Most waits end quickly, so the first pauses are shorter.
    private TimeSpan PauseOf(Poll poll) => poll.Elapsed < 4 * settings.PollInterval ? settings.PollInterval / 4 : settings.PollInterval;

    // Wake up as soon as HealthyPeriod ends.
    private TimeSpan PauseAfter(ClusterView view, Poll poll)
        => settings.HealthyPeriod - view.StableFor is { Ticks: > 0 } left && left < settings.PollInterval ? left : PauseOf(poll);

    // Waits until it is clear whether the cluster has a quorum. It also appears to have none for a second or two during an election.
    private Task<ClusterView> SettleAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
        => StartPoll(TimeSpan.MaxValue).UntilAsync(
            () => _observer.ObserveAsync(members, cancellationToken),
            view => view.Quorum.HasQuorum != false || IsLost(view),
            cancellationToken);

    // Retries for a while, because a busy member may miss a single health check.
    private async Task<bool> IsHealthyAsync(EtcdMember member, ClusterView view, CancellationToken cancellationToken)
    {
        Poll poll = StartPoll(settings.StabilityPeriod);
        while (!view.IsHealthy(member) && await poll.NextAsync(cancellationToken))
        {
            view = await _observer.ObserveAsync([], cancellationToken);
        }

        return view.IsHealthy(member);
    }

    // Keeps a late parallel restart from breaking a quorum that has returned. Each call has its own observer, because the calls run in
    // parallel.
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
                string logErrors = await _reasons.LogAsync(topology, member, cancellationToken, clock.GetElapsedTime(changedAt));
                string why = now.Own.Count > 0 ? "the kubelet did not restart etcd"
                    : logErrors.Length > 0 ? logErrors : "the kubelet did not start etcd";
                throw RestartTimedOut(member, settings.RestartTimeout, why);
            }

            await BackOff.PollAsync(member, cancellationToken);
            await poll.PauseAsync(PauseOf(poll), cancellationToken);
        }
    }

    private static EtcdTimeoutException RestartTimedOut(EtcdMember member, TimeSpan limit, string why)
        => new(EtcdError.MemberRestartTimeout, member.Name, limit.TotalSeconds, why) { Subject = member };

    // One successful health check is not enough, because some failures come late: a bad manifest may fail only at the first write, and a
    // restarted kubelet takes a few seconds to stop pods that have no manifest.
    private async Task<ClusterView> WaitUntilHealthyAsync(
        ClusterView before, EtcdMember member, long changedAt, CancellationToken cancellationToken, bool isOldManifest = false)
    {
        TimeSpan stabilityPeriod = isOldManifest ? TimeSpan.Zero : settings.HealthyPeriod;
        HashSet<string> served =
            [.. before.Quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving).Select(m => m.Name)];
        Poll poll = StartPoll(settings.HealthTimeout + stabilityPeriod);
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

            if (missing.Length == 0 && now.Quorum.HasQuorum == true && now.StableFor >= stabilityPeriod)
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
        Poll poll = StartPoll(settings.StabilityPeriod);
        do
        {
            ClusterView now = await _observer.ObserveAsync([member], cancellationToken);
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
