using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;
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
    private readonly ClusterObserver _observer = new(topology, health, hosts, clock);
    private readonly PollSchedule _polls = new(settings, clock);
    private ClusterView? _lost;
    private ParallelRestarts? _parallel;

    /// <summary>For callers that wait for a member to start without <see cref="Recovery"/>.</summary>
    public KubeletDelay KubeletDelay { get; } = new(topology, hosts, log, clock);

    public MemberRecovery Recovery => new(this, _observer, topology, hosts, health, settings, log, clock);

    public GracefulRemoval Removal => new(this, Gate, topology, hosts, log, clock);

    public V2StoreGuard V2Store => new(this, Gate, topology, hosts, settings, log);

    /// <summary>Whether <see cref="RollAsync"/> is changing the members in parallel, because the cluster has no quorum.</summary>
    public bool IsRollingWithoutQuorum => _lost is not null;

    private DisruptionGate Gate => new(_observer, health, settings, _polls, log);

    /// <summary>Returns a new guard that does not wait for the cluster to be stable.</summary>
    public QuorumGuard WithoutStabilityPeriod(TimeSpan healthTimeout)
        => new(topology, hosts, health, settings with { StabilityPeriod = TimeSpan.Zero, HealthTimeout = healthTimeout }, log, clock);

    public Task<ClusterView> ObserveAsync(IReadOnlyList<EtcdMember> hostsOf, CancellationToken cancellationToken)
        => _observer.ObserveAsync(hostsOf, cancellationToken);

    public async Task<HostEtcd> ObserveHostAsync(EtcdMember member, CancellationToken cancellationToken)
        => await (await hosts.OpenAsync(member, cancellationToken)).QueryAsync(HostEtcd.Query(topology, member), cancellationToken);

    /// <summary>Runs a check of <see cref="NextStartRule"/> on the members' hosts. Unreachable hosts are skipped.</summary>
    /// <exception cref="EtcdHostException">A check failed; nothing was changed.</exception>
    public async Task RequireAsync(IEnumerable<EtcdMember> members, NextStartRule.Check check, CancellationToken cancellationToken)
    {
        EtcdHostException?[] refusals = await Task.WhenAll(members.Select(async member =>
        {
            HostEtcd? host = await hosts.QueryIfReachableAsync(member, HostEtcd.Query(topology, member), cancellationToken);
            return host is null ? null : check(hosts.NameOf(member), topology, member, host);
        }));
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
            throw new EtcdClusterException(EtcdError.QuorumAtRisk, names, why, "Make a majority of the hosts reachable over SSH.")
            {
                Subject = topology,
            };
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
    /// <param name="leavesHealthy">Whether a member that has become healthy by itself needs no change.</param>
    /// <exception cref="EtcdLockException">Another command has locked one of the hosts; nothing was changed.</exception>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>; no member was changed.</exception>
    public async Task RollAsync(
        IReadOnlyList<EtcdMember> members, Func<EtcdMember, CancellationToken, Task> disrupt, Action<EtcdMember, Exception> failed,
        Action<EtcdMember, EtcdMember> skipped, CancellationToken cancellationToken, bool areCutOff = false,
        EtcdQuorumAction step = EtcdQuorumAction.Restart, bool leavesHealthy = false)
    {
        await LockAsync(members, cancellationToken);
        ClusterView view = await SettleAsync(members, cancellationToken);
        List<EtcdMember> left = [.. members.Where(member => !leavesHealthy || !view.IsHealthy(member))];

        if (step == EtcdQuorumAction.Restart)
        {
            await HealthAgreement.RequireRestartableAsync(health, view, left, cancellationToken);
        }

        ParallelRestarts? parallel = null;
        if (IsLost(view) || (areCutOff && view.Quorum.Healthy == 0))
        {
            log.Warning("The cluster has lost its quorum. The members are changed in parallel, without waiting for the cluster to be "
                + "healthy, because this change may restore the quorum.");
            _lost = view;
            parallel = new(members);
            _parallel = parallel;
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
            bool hasSucceeded = parallel is null
                ? await HostWork.TryAsync(next, failed, DisruptAsync, cancellationToken)
                : await parallel.ResumeAsync(next);
            if (!hasSucceeded)
            {
                foreach (EtcdMember member in left)
                {
                    skipped(member, next);
                }

                return;
            }

            view = left.Count > 0 ? await _observer.ObserveAsync([], cancellationToken) : view;
        }

        // If the callback makes several changes that stop etcd, the quorum is checked again before each of them.
        async Task DisruptAsync(EtcdMember member, CancellationToken token)
        {
            await Gate.WaitUntilSafeAsync(new Disruption(step, member) { NeedsKubelet = false }, token);
            await disrupt(member, token);
        }
    }

    /// <summary>Waits until the caller can stop all the given members at the same time.</summary>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>: stopping the members is not safe; nothing was changed.</exception>
    public async Task WaitUntilSafeToStopAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
    {
        await LockAsync(members, cancellationToken);
        await Gate.WaitUntilSafeAsync(new Disruption(EtcdQuorumAction.Stop, members), cancellationToken);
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
        if (decision.Reason is EtcdQuorumReason.KubeletDown or EtcdQuorumReason.MultipleEtcdProcesses)
        {
            throw stop.Refusal(decision);
        }

        return view;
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
        (ClusterView view, _) = await Gate.WaitUntilSafeAsync(step, cancellationToken);
        long start = clock.GetTimestamp();
        try
        {
            await health.CallAsync(topology, member, EtcdMaintenance.Defragment, cancellationToken);
        }
        catch (EtcdClusterException)
        {
            await WaitUntilHealthyAsync();
            throw;
        }

        TimeSpan took = clock.GetElapsedTime(start);
        await WaitUntilHealthyAsync();
        return took;

        Task WaitUntilHealthyAsync()
        {
            _observer.Reset();
            return Recovery.WaitUntilHealthyAsync(view, member, start, cancellationToken);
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
        Poll poll = _polls.Start(settings.HealthTimeout);
        while (true)
        {
            ClusterView view = await _observer.ObserveAsync([], cancellationToken);
            if (view.Quorum.IsMemberListKnown && change.IsDone(view.Quorum.Members))
            {
                return view;
            }

            (view, _) = await Gate.WaitUntilSafeAsync(step, cancellationToken);
            if (refusal?.Invoke(view) is { } error)
            {
                throw error;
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

    /// <summary>Starts a stopped member that another tool manages, and waits until it is healthy.</summary>
    /// <exception cref="EtcdHostException">The errors of <see cref="NextStartRule.Refusal"/>; nothing was changed.</exception>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public async Task StartAsync(EtcdMember member, IMemberService service, CancellationToken cancellationToken)
    {
        await RequireAsync([member], NextStartRule.Refusal, cancellationToken);
        ClusterView before = await _observer.ObserveAsync([], cancellationToken);
        long start = clock.GetTimestamp();
        await service.StartAsync(cancellationToken);
        await Recovery.WaitUntilHealthyAsync(before, member, start, cancellationToken);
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

        if (pending.Change.Item.Effect == ItemEffect.RestartsEtcd && _lost is null && !settings.MayLoseQuorum)
        {
            HostSession session = await hosts.OpenAsync(member, cancellationToken);
            await PeerCertificate.RequireValidAsync(session, topology, member, clock.GetUtcNow(), cancellationToken);
        }

        await V2Store.RequireReadableLogAsync(pending, cancellationToken);
        bool needsKubelet = pending.Change.Item.Effect != ItemEffect.RestartsKubelet;
        var restart = new Disruption(EtcdQuorumAction.Restart, member) { NeedsKubelet = needsKubelet };
        (ClusterView view, EtcdQuorumReason reason) = _lost is { } lost
            ? (lost, EtcdQuorumReason.QuorumAlreadyLost)
            : await Gate.WaitUntilSafeAsync(restart, cancellationToken);

        // The running etcd may still need the old CA. The health check trusts only the staged CA, so a member that passes it already uses
        // the new one.
        if (pending.Change.Item.Effect == ItemEffect.ReplacesCa && !settings.MayLoseQuorum
            && !await IsHealthyAsync(member, view, cancellationToken))
        {
            throw new EtcdHostException(EtcdError.HostCaInUse, hosts.NameOf(member), pending.Change.Path) { Subject = member };
        }

        if (pending.Change.Item is FileItem { Effect: ItemEffect.RestartsEtcd } file)
        {
            string manifest = Encoding.UTF8.GetString(file.Content.Span);
            EtcdHostException? refusal = RestartRule.Refusal(hosts.NameOf(member), member, manifest, pending.Before, view)
                ?? NextStartRule.WithNewManifest(hosts.NameOf(member), topology, member, pending.Before);
            if (refusal is not null)
            {
                throw refusal;
            }
        }

        return pending with { View = view, Reason = reason, AllowedAt = clock.GetTimestamp() };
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
            EtcdQuorumDecision decision = QuorumRule.Decide(disruption, view, TimeSpan.Zero);
            if (decision.Verdict == EtcdQuorumVerdict.Deny)
            {
                throw disruption.Refusal(decision);
            }

            if (!decision.IsAllowed)
            {
                log.Warning(DisruptionGate.Forecast(decision, settings));
            }
        }
    }

    // Waits until it is clear whether the cluster has a quorum. It also appears to have none for a second or two during an election.
    private Task<ClusterView> SettleAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
        => _polls.Start(TimeSpan.MaxValue).UntilAsync(
            () => _observer.ObserveAsync(members, cancellationToken),
            view => view.Quorum.HasQuorum != false || IsLost(view),
            cancellationToken);

    // Retries for a while, because a busy member may miss a single health check.
    private async Task<bool> IsHealthyAsync(EtcdMember member, ClusterView view, CancellationToken cancellationToken)
    {
        Poll poll = _polls.Start(settings.StabilityPeriod);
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
}
