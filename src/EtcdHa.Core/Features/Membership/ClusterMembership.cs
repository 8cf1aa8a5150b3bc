using System.Globalization;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Membership;

/// <summary>Performs the checks and actions that add, remove or change one member. The caller must have locked the hosts.</summary>
/// <param name="context">Its topology must include the member: the desired topology to add or change a member, and the current topology to
/// remove one.</param>
internal sealed class ClusterMembership(ClusterContext context, EtcdMember member, EtcdPlanSettings install)
{
    private readonly QuorumGuard _quorumGuard = context.NewQuorumGuard();
    private PlanRequest _request = new(context.Topology, [member], context.StagingPath, install);

    public EtcdTopology Topology => context.Topology;

    public EtcdMember Member => member;

    /// <summary>Empty until the member is removed.</summary>
    public string RemovedId { get; private set; } = "";

    /// <summary>The member's URLs in etcd's member list after the change.</summary>
    public IReadOnlyList<string> PeerUrls => context.Guard?.Facts.Membership.PeerUrlsOf(Topology, Member) ?? [Member.PeerUrl(Topology)];

    private Disruption Removal => new(EtcdQuorumAction.Remove, Member);

    /// <summary>Locks the hosts of all current members. If a member is being added, also locks the new member's host.</summary>
    public Task LockAsync(CancellationToken cancellationToken) => _quorumGuard.LockAsync([Member], cancellationToken);

    /// <summary>Reads the manifest on the member's host, so that <see cref="Install"/> keeps its content.</summary>
    /// <param name="before">The member before the change.</param>
    /// <param name="isResumed">Whether an interrupted attempt may have moved the manifest aside.</param>
    /// <returns>This object.</returns>
    public async Task<ClusterMembership> KeepManifestAsync(EtcdMember before, bool isResumed, CancellationToken cancellationToken)
    {
        _request = _request with { OnlyManifests = Topology.ManagedBy == EtcdManager.Kubeadm };
        if (await KeptManifests.ForIdentityAsync(context, before, Member, _ => isResumed, cancellationToken) is { } kept)
        {
            _request = _request with { Kept = new Dictionary<string, KeptManifest> { [Member.Name] = kept } };
        }

        return this;
    }

    /// <summary>Checks that the member's host does not belong to another cluster.</summary>
    /// <exception cref="EtcdHostException"><c>HostBelongsToOtherCluster</c>.</exception>
    public async Task RequireNotForeignAsync(CancellationToken cancellationToken)
    {
        if (context.Guard is { } guard)
        {
            await guard.CheckNewHostAsync(Member, cancellationToken);
        }
    }

    /// <summary>
    /// Checks that the member can join the cluster safely: no member starts with --force-new-cluster, and the etcd versions are compatible.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>ForceNewClusterSet</c>, <c>UpgradeSkipsVersion</c>, <c>DowngradeUnsupported</c>.</exception>
    public Task RequireSafeJoinAsync(CancellationToken cancellationToken) => Task.WhenAll(
        _quorumGuard.RequireAsync(Topology.Members, JoinRefusal, cancellationToken),
        RequireVersionAsync(cancellationToken));

    /// <inheritdoc cref="DataComparison.RequireJoinableAsync"/>
    public async Task RequireJoinableDataAsync(CancellationToken cancellationToken)
        => await DataComparison.RequireJoinableAsync(context.Etcd, await context.ObserveAsync([], cancellationToken), cancellationToken);

    /// <summary>Plans the installation without running it, and reports any problem that the planner finds.</summary>
    public Task RequireInstallableAsync(CancellationToken cancellationToken)
        => new InstallPlanner(context).PlanAsync(_request, cancellationToken);

    /// <summary>
    /// Rejects a host with a different etcd CA. Replaces <see cref="RequireInstallableAsync"/> while the host has old data, because an
    /// installation cannot be planned until that data is moved aside.
    /// </summary>
    public Task RequireSameCaAsync(CancellationToken cancellationToken)
        => InstallPreflight.RequireSameCaAsync(context, _request, cancellationToken);

    /// <inheritdoc cref="PeerCertificate.RequireValidAsync"/>
    public async Task RequireValidCertificateAsync(CancellationToken cancellationToken) => await PeerCertificate.RequireValidAsync(
        await context.Hosts.OpenAsync(Member, cancellationToken), Topology, Member, context.Clock.GetUtcNow(), cancellationToken);

    /// <summary>Returns the Test-EtcdHost checks for the member's host.</summary>
    /// <param name="isCleared">Whether the host's existing etcd data will be moved aside before the member is installed.</param>
    /// <param name="former">The member before a repair.</param>
    public PhaseAction? Preflight(bool isCleared, params IReadOnlyList<EtcdMember> former)
        => InstallPreflight.Of(context, _request with { FormerMembers = former }, anyData: isCleared);

    /// <summary>
    /// Requires that the new address belongs to the member's current host. Reports an error for each other host that cannot reach it.
    /// </summary>
    /// <param name="id">The member's ID in etcd's member list.</param>
    /// <exception cref="EtcdHostException"><c>MemberIdentityConflict</c>, <c>MemberStopped</c>.</exception>
    public async Task RequireMovableAsync(string id, CancellationToken cancellationToken)
    {
        await RequireSameHostAsync(id, cancellationToken);
        await context.ForEachHostAsync(
            Topology.Members.Where(m => m.Name != Member.Name),
            async (other, token) => await ReachabilityCheck.RequireAsync(
                await context.Hosts.OpenAsync(other, token), other, [(Member, Member.EffectivePeerPort(Topology))], token),
            cancellationToken);
    }

    /// <summary>Waits until the member is healthy.</summary>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public async Task<ClusterView> RequireHealthyAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await ObserveUntilAsync(IsHealthy, cancellationToken);
        if (!IsHealthy(view))
        {
            string why = view.Find(Member)?.Reason ?? "the member is not in etcd's member list";
            throw new EtcdTimeoutException(
                EtcdError.MemberRestartTimeout, Member, context.Settings.HealthTimeout.TotalSeconds, why,
                CommandText.Log(Topology, Member.Name));
        }

        return view;
    }

    /// <summary>Checks whether the member's host has the record of an interrupted attempt at a change.</summary>
    public async Task<bool> IsRecordedAsync(MemberChangeRecord record, CancellationToken cancellationToken)
        => (await OperationRecord.FindAsync(context.Hosts, [Member], OperationKind.MemberChange, cancellationToken)).Contains(record);

    /// <summary>
    /// Checks whether the host of a member that the cluster does not list has data of this cluster, or the manifest of a stopped member.
    /// </summary>
    /// <exception cref="EtcdHostException">The errors of <see cref="StaleData.Refusal"/>, for a stopped member of another
    /// cluster.</exception>
    public async Task<bool> HasEarlierMemberAsync(CancellationToken cancellationToken)
    {
        HostEtcd host = await _quorumGuard.ObserveHostAsync(Member, cancellationToken);
        if (host.Data.Owner is EtcdDataOwner.ThisMember or EtcdDataOwner.ThisCluster)
        {
            return true;
        }

        if (host is { Stopped: not null, Data.Owner: not EtcdDataOwner.None } && install.StaleData != EtcdStaleData.MoveAside)
        {
            throw StaleData.Refusal(context.Hosts.NameOf(Member), Member, install.StaleData, host.Data);
        }

        return host.Stopped is not null;
    }

    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>, <c>MembershipChangeFailed</c>.</exception>
    public Task AddLearnerAsync(CancellationToken cancellationToken)
        => _quorumGuard.ChangeMembersAsync(new LearnerAdded(PeerUrls), new(EtcdQuorumAction.Add, []), cancellationToken);

    /// <summary>Returns the phases that install the member on its host, and wait until it is healthy.</summary>
    /// <param name="catchUp">How long a joining member may take to receive the cluster's data.</param>
    public Phase[] Install(TimeSpan? catchUp, InstallWork idle = InstallWork.None)
    {
        var installer = new Installer(context, () => _request with { ListedPeerUrls = ListedPeerUrls() })
        {
            Check = new() { CatchUpTimeout = catchUp },
            Idle = idle,
        };
        return Phase.Provisional(() => installer.Phases);

        IReadOnlyList<string>[] ListedPeerUrls() => [PeerUrls, .. context.Guard?.Facts.MemberList?.Select(entry => entry.PeerUrls) ?? []];
    }

    /// <summary>Waits up to <paramref name="catchUp"/> until the learner has caught up, and promotes it.</summary>
    /// <exception cref="EtcdTimeoutException"><c>LearnerCatchUpTimeout</c>: the member is still a learner, which does not affect the
    /// quorum.</exception>
    public async Task PromoteAsync(TimeSpan catchUp, CancellationToken cancellationToken)
    {
        string id = (await WaitForCatchUpAsync(catchUp, cancellationToken)).Id!;

        // The host may have had another timeline. Its backup timer would report a break as soon as the member is a voter.
        if (Topology.ClusterId is { } clusterId)
        {
            await ClusterRecorder.ForgetOthersAsync(context, Member, clusterId, cancellationToken);
        }

        await _quorumGuard.ChangeMembersAsync(new LearnerPromoted(id), new(EtcdQuorumAction.Promote, Member), cancellationToken);
        await ObserveUntilAsync(IsHealthy, cancellationToken);
    }

    /// <summary>Removes the member if it is a learner that never started, because it would keep any other member from joining.</summary>
    public async Task RemoveUnstartedLearnerAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await _quorumGuard.ObserveAsync([], cancellationToken);
        if (view.Find(Member) is { IsLearner: true, HasStarted: false, Id: { } id })
        {
            await RemoveAsync(id, refuseIfHealthy: true, cancellationToken);
            await ClearHostAsync(isLeaving: false, cancellationToken);
            await OperationRecord.EndAsync(context.Hosts, OperationKind.MemberChange, cancellationToken);
            context.Events.Warning($"The new member {Member} never started and was removed. The cluster continues without it.");
        }
    }

    /// <summary>Removes the member from etcd's member list.</summary>
    /// <param name="refuseIfHealthy">Whether to refuse the removal if the member has become healthy in the meantime.</param>
    /// <exception cref="EtcdClusterException"><c>QuorumAtRisk</c>, <c>MembershipChangeFailed</c>, <c>MemberAlreadyHealthy</c>.</exception>
    public Task RemoveAsync(string id, bool refuseIfHealthy, CancellationToken cancellationToken)
    {
        RemovedId = id;
        return _quorumGuard.ChangeMembersAsync(new MemberRemoved(id), Removal, cancellationToken, RefusalIfHealthy);

        EtcdClusterException? RefusalIfHealthy(ClusterView view)
        {
            EtcdQuorumMember? listed = view.Quorum.Members.FirstOrDefault(m => m.Id == id);
            return refuseIfHealthy && listed is { ServingState: EtcdServingState.Serving }
                ? new EtcdClusterException(EtcdError.MemberAlreadyHealthy, Member.Name) { Subject = listed }
                : null;
        }
    }

    /// <summary>
    /// Stops the member first, so that client requests do not fail during its removal (see <see cref="GracefulRemoval"/>). If the
    /// removal fails, the member is started again. Repair-EtcdMember must not use this, because a member with wrong data must never start
    /// again.
    /// </summary>
    public Task RemoveGracefullyAsync(string id, CancellationToken cancellationToken)
    {
        RemovedId = id;
        return _quorumGuard.Removal.RemoveAsync(Member, id, cancellationToken);
    }

    /// <summary>The phase for <see cref="ClearHostAsync"/>. If the host leaves the cluster permanently, it may be unreachable.</summary>
    /// <param name="newAddress">The address at which the member joins again; null if it keeps its address or does not return.</param>
    public Phase ClearHost(string phaseId, bool isLeaving, string? newAddress = null)
    {
        string otherFiles = Uninstalls(isLeaving) ? ", certificates, kubelet configuration" : "";
        return new(phaseId, $"Clear {context.Hosts.NameOf(Member)}. Files are renamed, not deleted")
        {
            Pending = Change.On(Member, $"stop etcd, and move aside its manifest{otherFiles} and the data in {Topology.DataDir}"),
            Apply = async token =>
            {
                if (await ClearHostAsync(isLeaving, token, newAddress) is null && !isLeaving)
                {
                    throw new EtcdClusterException(EtcdError.MemberCleanupFailed, Member.Name) { Subject = Member };
                }
            },
        };
    }

    /// <summary>
    /// Verifies that the members have the same data, and clears the CORRUPT alarm, because no member can be added while it is active.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>DataInconsistent</c>, <c>DataComparisonFailed</c>, <c>AlarmDisarmFailed</c>.</exception>
    public async Task ClearCorruptAlarmAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await _quorumGuard.ObserveAsync([], cancellationToken);
        RaisedAlarm[] corrupt =
            [.. (await ClusterAlarms.ListAsync(context.Etcd, view, cancellationToken)).Where(a => a.Alarm == EtcdAlarmKind.Corrupt)];
        if (corrupt.Length > 0)
        {
            await new ClusterAlarms(context, _quorumGuard).ClearAsync(corrupt, cancellationToken);
        }
    }

    /// <summary>Stops etcd on a former member's host by removing its manifest, and then moves its data directory aside.</summary>
    /// <param name="isLeaving">Whether the host leaves the cluster permanently. If so, the certificates and the kubelet's drop-in and
    /// configuration are also moved aside.</param>
    /// <returns>Null, after a warning, if the host is unreachable or now belongs to another cluster.</returns>
    /// <exception cref="EtcdClusterException"><c>MemberListUnavailable</c>: etcd's member list could not be read, so nothing on the host
    /// was changed.</exception>
    /// <exception cref="EtcdHostException"><c>HostDataInUse</c>: the data belongs to a current member. <c>EtcdStopTimeout</c>: etcd did not
    /// stop in time.</exception>
    public async Task<EtcdMemberRemoval?> ClearHostAsync(bool isLeaving, CancellationToken cancellationToken, string? newAddress = null)
    {
        if (context.Hosts.IsForeign(Member))
        {
            context.Events.Warning($"The host {context.Hosts.NameOf(Member)} was not changed, because it now belongs to another cluster.");
            return null;
        }

        context.Events.Progress(Member, "Moving the data aside");
        try
        {
            HostSession session = await context.Hosts.OpenAsync(Member, cancellationToken);
            HostEtcd hostEtcd = await _quorumGuard.ObserveHostAsync(Member, cancellationToken);
            if (hostEtcd.Data.Owner == EtcdDataOwner.AnotherCluster && isLeaving)
            {
                context.Events.Warning($"{session.HostName} was not changed: {hostEtcd.Data.Text}.");
                return null;
            }

            if (NextStartRule.ForRemoval(session.HostName, Topology, Member, hostEtcd) is { } refusal)
            {
                throw refusal;
            }

            // No current member may use the data. Another command may have added the member again, or its address may now belong to the
            // host of a current member.
            EtcdQuorum quorum = (await ObserveUntilAsync(view => view.Quorum.IsMemberListKnown, cancellationToken)).Quorum;
            if (MemberListRule.Unavailable(quorum) is { } unavailable)
            {
                throw unavailable;
            }

            if (hostEtcd.DataIds is { } ids && quorum.Members.FirstOrDefault(m => m.Id == EtcdIds.Hex(ids.MemberId)) is { } owner)
            {
                throw new EtcdHostException(EtcdError.HostDataInUse, session.HostName, owner.Name) { Subject = owner };
            }

            RemovableHost host = await MemberRemover.InspectAsync(session, Topology, Member, cancellationToken);
            return await MemberRemover.RemoveAsync(
                session, Topology, host, context.Settings.StopTimeout, context.Log, cancellationToken, onlyData: !Uninstalls(isLeaving));
        }
        catch (EtcdSshException e)
        {
            // If only the host's address has changed, the manifest there will be that of the repaired member.
            string task = newAddress is null
                ? $"Before that host can reach the cluster again, delete {MemberItems.ManifestPath} on it."
                : $"If {newAddress} is the same machine, do nothing. Otherwise, delete {MemberItems.ManifestPath} on the old host before "
                    + "it can reach the cluster again.";
            context.Events.Warning($"{e.Message} The files of {Member} were left on its host. {task}");
            return null;
        }
    }

    /// <summary>
    /// Writes the new member list to the given members' kubeadmcfg.yaml, in the staging folder and on their hosts. No member needs a
    /// restart, because etcd reads the member list in its manifest only at its first start.
    /// </summary>
    public static async Task UpdateConfigsAsync(
        ClusterContext context, EtcdTopology topology, IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
    {
        TopologyRecorder.WriteStaged(topology, context.StagingPath);
        await context.With(context.Events with { HostFailed = WarnNotUpdated }).ForEachHostAsync(
            members,
            async (other, token) =>
            {
                string text = KubeadmConfigWriter.Write(topology, other);
                context.Staging.WriteKubeadmConfig(other, text);
                HostSession session = await context.Hosts.OpenAsync(other, token);
                foreach (FileItem item in MemberItems.KubeadmConfig(topology, text))
                {
                    HostState state = await session.ObserveAsync([item], token);
                    if (state.Paths[item.Path].Kind == PathKind.File)
                    {
                        await session.PlaceAsync(ItemComparer.Compare([item], state), state, token);
                    }
                }
            },
            cancellationToken);

        void WarnNotUpdated(EtcdMember other, Exception error)
            => context.Events.Warn(
                $"{other}: kubeadmcfg.yaml could not be updated and still has the old member list ({error.Message}).",
                new FollowUp.ApplyTopology());
    }

    private EtcdHostException? JoinRefusal(string hostName, EtcdTopology topology, EtcdMember other, HostEtcd host)
    {
        if (NextStartRule.ForceNewCluster(hostName, topology, other, host) is { } refusal)
        {
            return refusal;
        }

        return other.Name == Member.Name ? NextStartRule.WithNewManifest(hostName, topology, other, host) : null;
    }

    private bool Uninstalls(bool isLeaving) => isLeaving && Topology.ManagedBy == EtcdManager.EtcdHa;

    private bool IsHealthy(ClusterView view) => view.Find(Member) is { ServingState: EtcdServingState.Serving };

    // Returns the last view if the timeout expires.
    private Task<ClusterView> ObserveUntilAsync(Func<ClusterView, bool> isReached, CancellationToken cancellationToken)
        => context.StartPoll(context.Settings.HealthTimeout).UntilAsync(
            () => _quorumGuard.ObserveAsync([], cancellationToken), isReached, cancellationToken);

    // The host at the new address must have the member's data. A stopped member is refused, because it would stay stopped.
    private async Task RequireSameHostAsync(string id, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(Member, cancellationToken);
        HostEtcd hostEtcd = await _quorumGuard.ObserveHostAsync(Member, cancellationToken);
        string found = hostEtcd.DataIds is { } ids ? EtcdIds.Hex(ids.MemberId) : "none";
        if (found != id)
        {
            string change = $"{Topology.DataDir} does not hold the data of member {id} (member ID in that directory: {found})";
            throw new EtcdHostException(EtcdError.MemberIdentityConflict, session.HostName, Member.Name, change) { Subject = Member };
        }

        if (hostEtcd.Stopped is not null)
        {
            throw new EtcdHostException(EtcdError.MemberStopped, session.HostName, Member) { Subject = Member };
        }
    }

    private async Task RequireVersionAsync(CancellationToken cancellationToken)
    {
        // The member starts without a manifest or data, so the rule compares only its etcd version with those of the running members.
        var absent = new HostEtcd([], [], IsKubeletRunning: true, Manifest: null, new DataOwnership(EtcdDataOwner.None, ""));
        ClusterView view = await _quorumGuard.ObserveAsync([], cancellationToken);
        if (RestartRule.Refusal(context.Hosts.NameOf(Member), Member, _request.Target(Member).Manifest, absent, view) is { } refusal)
        {
            throw refusal;
        }
    }

    // The largest lag, in Raft entries, at which a learner is promoted. etcd requires only 90 % of the leader's Raft index, which can leave
    // the learner very far behind.
    private static ulong MaxLag(ulong newest) => Math.Clamp(newest / 100, 10, 1000);

    private async Task<EtcdQuorumMember> WaitForCatchUpAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        Poll poll = context.StartPoll(limit);
        while (true)
        {
            ClusterView view = await _quorumGuard.ObserveAsync([], cancellationToken);
            EtcdQuorumMember? found = view.Find(Member);
            ulong raftIndex = found?.Health?.RaftIndex ?? 0;
            ulong newest = view.Quorum.Members.Max(m => m.Health?.RaftIndex) ?? 0;
            bool hasCaughtUp = found is { Health.Healthy: true } && raftIndex + MaxLag(newest) >= newest;
            if (found is not null && (hasCaughtUp || !found.IsLearner))
            {
                return found;
            }

            string status = found?.Health is { Healthy: true }
                ? string.Create(
                    CultureInfo.InvariantCulture, $"{raftIndex} of {newest} entries, {100 * raftIndex / Math.Max(1, newest)} %")
                : found?.Reason ?? "the member is not in etcd's member list";
            context.Events.Progress(Member, $"Waiting for the member to catch up: {status}");
            if (!await poll.NextAsync(cancellationToken))
            {
                throw new EtcdTimeoutException(EtcdError.LearnerCatchUpTimeout, Member.Name, limit.TotalSeconds, status)
                {
                    Subject = Member,
                };
            }
        }
    }
}
