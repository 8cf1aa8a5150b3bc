using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Membership;

/// <summary>Changes who the members of a running cluster are, one at a time. A member joins as a learner, which takes nothing from the
/// quorum, and votes once it has caught up. One that leaves is taken off its host in the same run: the kubelet would restart it for
/// ever.</summary>
/// <param name="request">The topology as it is to be, or for a removal as it is; its one member is the one that changes.</param>
internal sealed class ClusterMembership(ClusterContext context, PlanRequest request)
{
    private readonly QuorumGuard _quorumGuard = context.With(request.Topology).NewQuorumGuard();

    private bool _isRecorded;

    /// <summary>The command that finishes this change if it is interrupted. It is recorded on the hosts before the first change.</summary>
    public required string FinishCommand { get; init; }

    /// <summary>The ID of the member that changed; empty before.</summary>
    public string MemberId { get; private set; } = "";

    private EtcdTopology Topology => request.Topology;
    private EtcdMember Member => request.Members[0];

    /// <summary>Whether the member can be started on its host, as by <c>Test-EtcdHost</c>; what keeps it from that is told.</summary>
    /// <exception cref="EtcdHostException"><c>EtcdUpgradeSkips</c>, <c>EtcdDowngraded</c>: its etcd may not join the others'.</exception>
    public async Task<bool> PassesPreflightAsync(CancellationToken cancellationToken)
    {
        await RequireSafeJoinAsync(cancellationToken);
        return await new ClusterInstaller(context).PassPreflightAsync(
            request with { Settings = request.Settings with { StaleData = EtcdStaleData.MoveAside } }, cancellationToken);
    }

    /// <summary>Whether the member's host has data of this very cluster.</summary>
    public async Task<bool> HasOldDataAsync(CancellationToken cancellationToken)
        => (await _quorumGuard.ObserveHostAsync(
            Member, cancellationToken)).Data.Owner is EtcdDataOwner.ThisMember or EtcdDataOwner.ThisCluster;

    /// <summary>Prepares the member's host, adds it, starts it, and lets it vote. What an earlier run did is not done again.</summary>
    /// <param name="catchUp">Time the new member has to get the cluster's data.</param>
    /// <returns>The cluster with the member; null when its host failed, which was told: the cluster goes on as before.</returns>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>, <c>EtcdMembersNotChanged</c>.</exception>
    /// <exception cref="EtcdTimeoutException"><c>EtcdNotCaughtUp</c>: it is a learner still, which takes nothing from the
    /// cluster.</exception>
    public async Task<ClusterView?> JoinAsync(TimeSpan catchUp, CancellationToken cancellationToken)
    {
        await RequireSafeJoinAsync(cancellationToken);
        if (!await InstallAsync(AddLearnerAsync, catchUp, checkHost: true, cancellationToken))
        {
            await UndoAsync(cancellationToken);
            return null;
        }

        await LockAsync(cancellationToken);
        MemberId = (await AwaitDataAsync(catchUp, cancellationToken)).Id!;
        await _quorumGuard.ChangeMembersAsync(
            new LearnerPromoted(MemberId), new Disruption(EtcdQuorumStep.Promote, Member), cancellationToken);
        return await ObserveUntilAsync(Serves, cancellationToken);

        async Task AddLearnerAsync(CancellationToken token)
        {
            await LockAsync(token);
            context.Events.Progress(Member, "Adding it as a learner");
            var added = new LearnerAdded(Member.PeerUrl(Topology));
            await _quorumGuard.ChangeMembersAsync(added, new Disruption(EtcdQuorumStep.Add, []), token);
        }
    }

    /// <summary>Has the member's peers reach it at its new address, and restarts it there. Its certificates name that address
    /// before.</summary>
    /// <param name="id">Its ID in the cluster's list.</param>
    /// <param name="before">The topology with the member where it is, and the new address among its certificates' names.</param>
    /// <param name="certificates">Renews certificates by that topology.</param>
    /// <returns>The cluster then; null when a host failed, which was told.</returns>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>, <c>EtcdMembersNotChanged</c>.</exception>
    /// <exception cref="EtcdHostException"><c>MemberIdentityChanges</c>, <c>EtcdMemberStopped</c>: nothing was touched.</exception>
    /// <exception cref="EtcdCertificateException">The CA's key is not in the staging folder.</exception>
    public async Task<ClusterView?> MoveAsync(
        string id, EtcdTopology before, CertificateRenewal certificates, CancellationToken cancellationToken)
    {
        await RequireSameHostAsync(id, cancellationToken);
        await LockAsync(cancellationToken);
        var failures = new HostFailures(context.Events);
        await RequireReachableAsync(failures.Events, cancellationToken);
        EtcdMember old = before.Members.First(m => m.Name == Member.Name);
        string[] names = [KubeadmCertificates.ServerName, KubeadmCertificates.PeerName];
        IReadOnlyList<MemberRenewal> found = failures.Count > 0 ? []
            : await certificates.ObserveAsync([old], names, TimeSpan.Zero, failures.Events, cancellationToken);
        MemberRenewal[] due = [.. found.Where(r => r.Names.Count > 0)];
        if (due.Any(r => r.Source == RenewalSource.Requests))
        {
            string key = new StagingFolder(request.StagingPath).CaKeyPath;
            throw new EtcdCertificateException(EtcdError.CertificateAuthorityKeyMissing, key, Member.Name, string.Join(", ", names));
        }

        if (failures.Count > 0 || !await certificates.RenewAllAsync(due, _ => { }, failures.Events, cancellationToken))
        {
            return null;
        }

        // It answers at the old address until it restarts.
        context.Events.Progress(Member, "Telling its peers");
        QuorumGuard quorumGuard = context.With(before).NewQuorumGuard();
        var restart = new Disruption(EtcdQuorumStep.Restart, old);
        await quorumGuard.ChangeMembersAsync(new MemberMoved(id, Member.PeerUrl(Topology)), restart, cancellationToken);
        return await RestartAsync(id, cancellationToken);
    }

    /// <summary>Brings the member's host to what the topology says of it, its name or address: one restart, with the data it has.</summary>
    /// <param name="id">Its ID in the cluster's list.</param>
    /// <returns>The cluster then; null when its host failed, which was told.</returns>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>.</exception>
    public async Task<ClusterView?> RestartAsync(string id, CancellationToken cancellationToken)
    {
        MemberId = id;
        return await InstallAsync(LockAsync, catchUp: null, checkHost: false, cancellationToken)
            ? await ObserveUntilAsync(Serves, cancellationToken) : null;
    }

    /// <summary>Tells where members do not have the same data: that may be older than the change.</summary>
    public async Task CompareAsync(ClusterView view, CancellationToken cancellationToken)
    {
        context.Events.Progress(Member, "Comparing the data");
        try
        {
            await DataComparison.CheckAsync(context.Etcd, view, context.Events.Warning, cancellationToken);
        }
        catch (EtcdClusterException e)
        {
            context.Events.HostFailed(Member, e);
        }
    }

    /// <summary>Removes the member from the cluster's list.</summary>
    /// <param name="id">Its ID there.</param>
    /// <param name="onlyDead">True: not if it serves by now.</param>
    /// <exception cref="EtcdClusterException"><c>QuorumNotKept</c>, <c>EtcdMembersNotChanged</c>, <c>EtcdMemberServes</c>.</exception>
    public async Task<ClusterView> RemoveAsync(string id, bool onlyDead, CancellationToken cancellationToken)
    {
        await PrepareRemovalAsync(id, cancellationToken);
        return await _quorumGuard.ChangeMembersAsync(
            new MemberRemoved(id), new Disruption(EtcdQuorumStep.Remove, Member), cancellationToken,
            view => onlyDead && view.Quorum.Members.FirstOrDefault(m => m.Id == id) is { Service: EtcdMemberService.Serving } back
                ? new EtcdClusterException(EtcdError.EtcdMemberServes, Member.Name) { Subject = back }
                : null);
    }

    /// <summary>Removes a member that clients may still use, as <see cref="QuorumGuard.RemoveAsync"/> does. A repair does not use this,
    /// because a member with wrong data must never be started again.</summary>
    public async Task<ClusterView> RemoveGracefullyAsync(string id, CancellationToken cancellationToken)
    {
        await PrepareRemovalAsync(id, cancellationToken);
        return await _quorumGuard.RemoveAsync(Member, id, cancellationToken);
    }

    /// <summary>Clears the alarm CORRUPT once those that are left have the same data: with it no member is added.</summary>
    /// <exception cref="EtcdClusterException"><c>EtcdDataDiffers</c>, <c>EtcdDataNotCompared</c>, <c>EtcdAlarmNotCleared</c>.</exception>
    public async Task ClearCorruptAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await _quorumGuard.ObserveAsync([], cancellationToken);
        EtcdAlarm[] corrupt =
            [.. (await ClusterAlarms.ListAsync(context.Etcd, view, cancellationToken)).Where(a => a.Alarm == EtcdAlarmKind.Corrupt)];
        if (corrupt.Length > 0)
        {
            context.BeginChanges();
            await new ClusterAlarms(context, _quorumGuard).ClearAsync(corrupt, null, cancellationToken);
        }
    }

    /// <summary>Takes the manifest of a member that is none any more out, waits for etcd's end, and moves its data aside.</summary>
    /// <param name="isForGood">True: also its certificates, and the kubelet's drop-in and configuration.</param>
    /// <returns>What was moved; null when its host cannot be reached, or serves another cluster by now, which is told.</returns>
    /// <exception cref="EtcdClusterException"><c>EtcdMembersUnknown</c>: nothing on the host was touched.</exception>
    /// <exception cref="EtcdHostException"><c>HostDataInUse</c>: the cluster has a member with that data; <c>EtcdStillRuns</c>.</exception>
    public async Task<EtcdMemberRemoval?> ClearHostAsync(bool isForGood, CancellationToken cancellationToken)
    {
        KubeletOptions options = KubeletOptions.Of(Topology, Member);
        await LockAsync(cancellationToken);
        if (context.Hosts.IsForeign(Member))
        {
            context.Events.Warning($"{context.Hosts.NameOf(Member)} belongs to another cluster now and was not changed.");
            return null;
        }

        context.Events.Progress(Member, "Moving its data aside");
        try
        {
            HostSession session = await context.Hosts.OpenAsync(Member, cancellationToken);
            HostEtcd seen = await _quorumGuard.ObserveHostAsync(Member, cancellationToken);
            if (seen.Data.Owner == EtcdDataOwner.AnotherCluster && isForGood)
            {
                context.Events.Warning($"{session.HostName} was left as it is: {seen.Data.Text}.");
                return null;
            }

            if (NextStartRule.ForRemoval(session.HostName, Topology, Member, seen) is { } refusal)
            {
                throw refusal;
            }

            // Another run may have brought the member back meanwhile, or the address is one of another member's host.
            EtcdQuorum now = (await ObserveUntilAsync(view => view.Quorum.IsListKnown, cancellationToken)).Quorum;
            if (!now.IsListKnown)
            {
                throw new EtcdClusterException(EtcdError.EtcdMembersUnknown, Topology, string.Join("; ", now.Problems)) { Subject = now };
            }

            if (seen.DataIds is { } ids && now.Members.FirstOrDefault(m => m.Id == EtcdIds.Hex(ids.MemberId)) is { } still)
            {
                throw new EtcdHostException(EtcdError.HostDataInUse, session.HostName, still.Name) { Subject = still };
            }

            MemberState state = await session.QueryAsync(MemberState.Query(Topology, Member, options), cancellationToken);
            return await MemberRemover.RemoveAsync(
                session, Topology, state, context.Settings.StopTimeout, context.Run.Log, cancellationToken, onlyData: !isForGood);
        }
        catch (EtcdSshException e)
        {
            context.Events.Warning(
                $"{e.Message} What {Member} has on its host stays there. Before that host runs again beside the cluster, delete "
                + $"{MemberSteps.ManifestPath} on it.");
            return null;
        }
    }

    /// <summary>Brings the other members' kubeadmcfg.yaml, here and on their hosts, to who the members are. Nothing restarts: their
    /// manifests name the members of their first start, which etcd never reads again.</summary>
    public async Task FollowAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        using StagingLock held = StagingLock.Take(request.StagingPath);
        var folder = new StagingFolder(request.StagingPath);
        StagedTopology.Write(topology, request.StagingPath);
        await context.With(context.Events with { HostFailed = WarnNotUpdated }).ForEachHostAsync(
            topology.Members.Where(m => m.Name != Member.Name),
            async (member, token) =>
            {
                string text = KubeadmConfigWriter.Write(topology, member);
                folder.WriteKubeadmConfig(member, text);
                HostSession session = await context.Hosts.OpenAsync(member, token);
                FileStep step = MemberSteps.KubeadmConfig(text);
                HostState state = await session.ObserveAsync([step], token);
                if (state.Paths[step.Path].Kind == PathKind.File)
                {
                    await session.PlaceAsync(StepComparer.Compare([step], state), state, token);
                }
            },
            cancellationToken);

        void WarnNotUpdated(EtcdMember member, Exception error)
            => context.Events.Warning(
                $"{member}: its kubeadmcfg.yaml still names the old members ({error.Message}). Install-EtcdCluster mends it.");
    }

    private async Task PrepareRemovalAsync(string id, CancellationToken cancellationToken)
    {
        MemberId = id;
        await LockAsync(cancellationToken);
        await _quorumGuard.RequireAsync([Member], NextStartRule.ForRemoval, cancellationToken);
        context.Events.Progress(Member, "Removing it from the cluster");
    }

    // A learner that never started has no name in the list. It is of no use, and no other could join beside it.
    private async Task UndoAsync(CancellationToken cancellationToken)
    {
        ClusterView view = await _quorumGuard.ObserveAsync([], cancellationToken);
        if (view.Find(Member) is { IsLearner: true, Id: { } id } added && added.Name == id)
        {
            await RemoveAsync(id, onlyDead: true, cancellationToken);
            await ClearHostAsync(isForGood: false, cancellationToken);
            await OperationRecord.EndAsync(context.Hosts, OperationKind.MemberChange, cancellationToken);
            context.Events.Warning($"{Member} never started, and was taken out again: the cluster goes on without it.");
        }
    }

    // False when the host failed, which was told.
    private async Task<bool> InstallAsync(
        Func<CancellationToken, Task> ready, TimeSpan? catchUp, bool checkHost, CancellationToken cancellationToken)
    {
        var failures = new HostFailures(context.Events);
        var installer = new ClusterInstaller(context.With(failures.Events)) { Ready = ready, CatchUpTimeout = catchUp };
        EtcdRun? run = await installer.InstallAsync(
            request, _ => Task.FromResult(true), checkHost, error => failures.Events.HostFailed(Member, error), cancellationToken);
        return run is not null && failures.Count == 0;
    }

    private bool Serves(ClusterView view) => view.Find(Member) is { Service: EtcdMemberService.Serving };

    // Returns the last view if the timeout expires.
    private Task<ClusterView> ObserveUntilAsync(Func<ClusterView, bool> isReached, CancellationToken cancellationToken)
        => context.StartPoll(context.Settings.HealthTimeout).UntilAsync(
            () => _quorumGuard.ObserveAsync([], cancellationToken), isReached, cancellationToken);

    // The new address may be another machine's. And a member that is stopped would not start there.
    private async Task RequireSameHostAsync(string id, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(Member, cancellationToken);
        HostEtcd seen = await _quorumGuard.ObserveHostAsync(Member, cancellationToken);
        string found = seen.DataIds is { } ids ? EtcdIds.Hex(ids.MemberId) : "none";
        if (found != id)
        {
            string change = $"{Topology.DataDirectory} there is to hold the data of member {id} → {found}";
            throw new EtcdHostException(EtcdError.MemberIdentityChanges, session.HostName, Member.Name, change) { Subject = Member };
        }

        if (seen.Stopped is not null)
        {
            throw new EtcdHostException(EtcdError.EtcdMemberStopped, session.HostName, Member) { Subject = Member };
        }
    }

    // Every other host tries a real connection to where the member is to listen. Nobody does yet: it is refused by the host itself.
    private Task RequireReachableAsync(RunEvents told, CancellationToken cancellationToken)
    {
        var desired = new ReachableEndpoint(Member, Member.EffectivePeerPort(Topology), IsListening: false);
        string script = HostQuery.Join([ReachabilityCheck.Script([(desired.Member, desired.Port)])], mayFail: true);
        return context.With(told).ForEachHostAsync(
            Topology.Members.Where(m => m.Name != Member.Name),
            async (other, token) =>
            {
                HostSession session = await context.Hosts.OpenAsync(other, token);
                RemoteOutput answer = await session.RunAsync("try a connection", script, TimeSpan.FromSeconds(30), token);
                CheckResult way = ReachabilityCheck.Evaluate(answer.ThrowIfFailed().Answer, other, [desired]).Single();
                if (way.Severity == EtcdCheckSeverity.Error)
                {
                    throw new EtcdHostException(EtcdError.HostNotFit, session.HostName, $"{way.Finding}. {way.Remedy}") { Subject = other };
                }
            },
            cancellationToken);
    }

    private Task RequireSafeJoinAsync(CancellationToken cancellationToken) => Task.WhenAll(
        _quorumGuard.RequireAsync(
            Topology.Members,
            (name, topology, member, host) => NextStartRule.ForceNewCluster(name, topology, member, host)
                ?? (member.Name == Member.Name ? NextStartRule.WithNewManifest(name, topology, member, host) : null),
            cancellationToken),
        RequireVersionAsync(cancellationToken));

    private async Task RequireVersionAsync(CancellationToken cancellationToken)
    {
        var absent = new HostEtcd([], [], IsKubeletRunning: true, Manifest: null, new DataOwnership(EtcdDataOwner.None, ""));
        ClusterView view = await _quorumGuard.ObserveAsync([], cancellationToken);
        if (RestartRule.Refusal(context.Hosts.NameOf(Member), Member, EtcdManifest.Write(Topology, Member), absent, view) is { } refusal)
        {
            throw refusal;
        }
    }

    private async Task LockAsync(CancellationToken cancellationToken)
    {
        context.BeginChanges();
        await _quorumGuard.LockAsync([Member], cancellationToken);
        if (!_isRecorded)
        {
            _isRecorded = true;
            await OperationRecord.BeginAsync(context.Hosts, OperationKind.MemberChange, FinishCommand, cancellationToken);
        }
    }

    // etcd promotes from 90 % of the leader's index on, which may be far behind; and few entries may be much data.
    private static ulong MostBehind(ulong desired) => Math.Clamp(desired / 100, 10, 1000);

    private async Task<EtcdQuorumMember> AwaitDataAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        Poll poll = context.StartPoll(limit);
        while (true)
        {
            ClusterView view = await _quorumGuard.ObserveAsync([], cancellationToken);
            EtcdQuorumMember? found = view.Find(Member);
            ulong has = found?.Health?.RaftIndex ?? 0;
            ulong desired = view.Quorum.Members.Max(m => m.Health?.RaftIndex) ?? 0;
            if (found is { IsLearner: false } || (found is { Health.Healthy: true } && has + MostBehind(desired) >= desired))
            {
                return found;
            }

            string how = found?.Health is { Healthy: true }
                ? string.Create(CultureInfo.InvariantCulture, $"{has} of {desired} entries, {100 * has / Math.Max(1, desired)} %")
                : found?.Reason ?? "the cluster does not tell of it";
            context.Events.Progress(Member, $"Waiting until it has the cluster's data: {how}");
            if (!await poll.NextAsync(cancellationToken))
            {
                throw new EtcdTimeoutException(EtcdError.EtcdNotCaughtUp, Member.Name, limit.TotalSeconds, how) { Subject = Member };
            }
        }
    }
}
