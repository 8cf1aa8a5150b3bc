using System.Collections.Concurrent;
using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The actions of <see cref="RestoreProcedure"/>. Each is safe to repeat after an interruption.</summary>
internal sealed class ClusterRestore(ClusterContext context, RestoreRequest request, QuorumGuard quorumGuard) : IDisposable
{
    private readonly ConcurrentDictionary<string, EtcdTools> _tools = new(StringComparer.Ordinal);

    private RestoreRevisions? _revisions;
    private EtcdQuorum? _verified;
    private long _verifiedRevision;
    private EtcdSnapshot? _undoSnapshot;
    private string? _undoCluster;

    public RestoreChecks Checks { get; } = new(context, request);

    public bool HasBegunSwap { get; private set; }

    private RestoreInspector Inspector => field ??= new(context, request, Checks);

    /// <inheritdoc cref="RestoreInspector.ObserveAsync"/>
    public Task<RestoreState> ObserveAsync(CancellationToken cancellationToken) => Inspector.ObserveAsync(cancellationToken);

    public PhaseAction? Preflight(RestoreState state)
        => InstallPreflight.Of(context, Install(state, state.Desired, state.Pending), anyData: true);

    public Task RequireInstallableAsync(RestoreState state, CancellationToken cancellationToken) => InstallPreflight.RequireSameCaAsync(
        context, Install(state, state.Desired, state.Members), state.Ca.Certificate is { } pem ? Encoding.UTF8.GetBytes(pem) : null,
        cancellationToken);

    /// <summary>Checks that each host can run a suitable restore tool (etcdutl or etcdctl) from the etcd image.</summary>
    public async Task FindToolsAsync(RestoreState state, CancellationToken cancellationToken)
    {
        await ForEachAsync(state, state.Pending, async (session, target, _, token) =>
        {
            KubeletFacts? known = state.Hosts[target.Member.Name].Kubelet;
            await ImagePuller.PullAsync(session, target, TimeSpan.FromMinutes(10), context.Log, token, known);
            EtcdTools tool = await EtcdTools.FindAsync(session, target.Member, target.Image, "snapshot restore", token, known);
            if (!tool.CanBumpRevision && !request.MayKeepRevision)
            {
                throw new EtcdHostException(EtcdError.RevisionBumpUnsupported, target.HostName, tool.Program) { Subject = target.Member };
            }

            _tools[target.Member.Name] = tool;
        }, cancellationToken);
        if (_tools.Values.Any(tool => !tool.CanBumpRevision))
        {
            context.Events.Warning("The restore does not bump the etcd revision, so new writes may reuse old revision numbers. "
                + "Clients that cached data before the restore may not notice that their cache is outdated.");
        }
    }

    /// <summary>
    /// Writes the restore record on each host, so that an interrupted restore can be resumed. Runs before a surviving member is stopped.
    /// </summary>
    public async Task PrepareAsync(RestoreState state, CancellationToken cancellationToken)
    {
        RestoreRevisions revisions = await RevisionsAsync(state, cancellationToken);
        if (request.SnapshotPath is { } path)
        {
            context.Staging.RecordRestoreSource(state.Source.Id, path);
        }

        await ForEachAsync(
            state, state.Pending,
            (_, target, restorer, token) => restorer.MarkAsync(
                RestoreInspector.IdOf(state.Source, state.Desired), revisions, request.Switches, state.Hosts[target.Member.Name].IsDamaged,
                token),
            cancellationToken);

        // The record of the old ID identifies a host that misses the restore.
        string uid = state.Desired.ClusterUid!;
        IEnumerable<Timeline?> timelines = [state.Timeline, context.Topology.ClusterId is { } old ? OldTimeline(old) : null];
        ClusterRecord[] records = [.. timelines.OfType<Timeline>().Select(timeline => new ClusterRecord(timeline, uid, 0))];
        await ClusterRecorder.WriteAsync(context, state.Pending, records, cancellationToken);
        LostHost[] lost = [.. LostHosts(state)];
        await ClusterRecorder.RememberAsync(context, state.Pending, lost, cancellationToken);
        ClusterRecorder.StageLost(context.Staging, lost);

        Timeline OldTimeline(string id) => state.Timeline!.Lineage.FirstOrDefault(timeline => timeline.ClusterId == id) ?? new(id);
    }

    /// <summary>Saves the data that a rollback is about to discard.</summary>
    public async Task SaveUndoSnapshotAsync(RestoreState state, CancellationToken cancellationToken)
    {
        EtcdSnapshot saved = await SafetySnapshot.SaveAsync(context, null, cancellationToken, keep: request.SnapshotPath);
        ReportUndoSnapshot(saved);
        await ForEachAsync(
            state, state.Pending, (_, _, restorer, token) => restorer.MarkUndoAsync(Path.GetFileName(saved.Path), token),
            cancellationToken);
    }

    /// <summary>Stops a running cluster. No data is replaced until all members have stopped.</summary>
    public async Task StopClusterAsync(RestoreState state, CancellationToken cancellationToken)
    {
        ClusterView view = await quorumGuard.RequireStoppableForRestoreAsync(state.ToStop, cancellationToken);
        await new ClusterShutdown(context, view).RunAsync(
            state.ToStop, members => StopAsync(state, members, view, cancellationToken), cancellationToken);
    }

    /// <param name="view">The cluster as the check before this stop has seen it; null if there was none.</param>
    public Task StopAsync(RestoreState state, IEnumerable<EtcdMember> members, ClusterView? view, CancellationToken cancellationToken)
        => ForEachAsync(state, members, (session, target, _, token) => StopAsync(session, target, view, token), cancellationToken);

    public async Task StopSurvivorAsync(RestoreState state, CancellationToken cancellationToken)
    {
        EtcdMember survivor = state.Source.Survivor!;
        ClusterView? view = null;
        if (state.IsLive)
        {
            await StopClusterAsync(state, cancellationToken);
        }
        else
        {
            view = await RequireStoppableAsync(state, cancellationToken);
            await StopAsync(state, state.ToStop.Where(m => m != survivor), view, cancellationToken);
        }

        await ForEachAsync(state, [survivor], async (session, target, restorer, token) =>
        {
            await StopAsync(session, target, view, token);
            await restorer.KeepDatabaseAsync(token);
        }, cancellationToken);
    }

    public async Task BuildDataAsync(RestoreState state, CancellationToken cancellationToken)
    {
        RestoreRevisions revisions = await RevisionsAsync(state, cancellationToken);
        if (!state.IsLive)
        {
            Inspector.BeginOldHostCheck(state);
        }

        RestoreSource source = state.Source;
        if (source.Survivor is { } survivor)
        {
            context.Events.Progress(survivor, "Checking the member's data");
            RemoteFile kept = await RemoteFile.OpenAsync(
                await context.Hosts.OpenAsync(survivor, cancellationToken), SnapshotPathOf(state), cancellationToken);
            source = await source.FetchAsync(kept, context.StagingPath, cancellationToken);
        }

        await using FileStream? fetched = state.Source.File is null ? source.File : null;
        EtcdSnapshot content = source.Content!;
        await ForEachAsync(state, state.Pending, async (session, target, restorer, token) =>
        {
            await restorer.DeleteStaleFilesAsync(content.Sha256, token);
            RestoreRecord? restoreRecord = await session.QueryAsync(RestoreRecord.Query(state.Desired, target.Member), token);
            if (restoreRecord is { IsReady: true })
            {
                return;
            }

            if (restoreRecord is not { HasFile: true })
            {
                string size = EtcdHealthText.Size(content.Length);
                await restorer.UploadAsync(
                    source.File!, content.Sha256,
                    sent => context.Events.Progress(target.Member, $"Uploading: {EtcdHealthText.Size(sent)} of {size}"), token);
            }

            context.Events.Progress(target.Member, "Building the new data directory");
            EtcdTools tool = _tools[target.Member.Name];
            long raiseBy = tool.CanBumpRevision ? revisions.BumpFor(content.Revision ?? 0) : 0;
            await restorer.BuildAsync(tool, raiseBy, hasChecksum: content.Findings.Count == 0, token);
        }, cancellationToken);
    }

    public async Task SwapDataAsync(RestoreState state, CancellationToken cancellationToken)
    {
        if (!state.IsLive)
        {
            ClusterView? view = await RequireStoppableAsync(state, cancellationToken);
            await StopAsync(state, state.ToStop, view, cancellationToken);
        }

        HasBegunSwap = true;
        await ForEachAsync(state, state.Pending, (_, _, restorer, token) => restorer.SwapAsync(token), cancellationToken);
    }

    /// <summary>Marks the restored members as started, and saves and returns the restored cluster's topology.</summary>
    public async Task<EtcdTopology> RecordAsync(RestoreState state, CancellationToken cancellationToken)
    {
        EtcdTopology desired = state.Desired;
        await ForEachAsync(state, state.Members, (_, _, restorer, token) => restorer.MarkStartedAsync(token), cancellationToken);
        if (state.EndsUpgrade)
        {
            await OperationRecord.EndAsync(context.Hosts, OperationKind.Upgrade, cancellationToken);
        }

        TopologyRecorder.WriteStaged(desired, context.StagingPath);
        EtcdMember[] changed =
            [.. state.Dropped, .. desired.Members.Where((m, i) => i == 0 || request.Original?.Members.Contains(m) == false)];
        TopologyRecorder.UpdateFile(context.Topology, context.StagingPath, Restored, context.Events.Warning);
        return await new BackupSchedule(context.With(desired)).AdoptAsync(desired, state.Members, cancellationToken);

        EtcdTopology Restored(EtcdTopology file)
        {
            file = changed.Aggregate(file, (edited, member) => edited.WithMemberOf(desired, member));
            return file.ManagedBy == desired.ManagedBy ? file : file with
            {
                ManagedBy = desired.ManagedBy,
                ExtraArgs = desired.ExtraArgs,
                Patches = desired.Patches,
                Members = desired.Members,
            };
        }
    }

    /// <param name="restored">Returns the topology of the restored cluster, which gets its backup schedule in an earlier phase.</param>
    public Installer Installer(RestoreState state, Func<EtcdTopology> restored)
        => new(context, () => Install(state, restored(), state.Members))
        {
            Check = new() { AcceptsAlarms = true },

            // Earlier phases issue the certificates, and stop the pending members.
            Idle = InstallWork.Certificates | (state.Pending.Length == state.Members.Length ? InstallWork.Restarts : InstallWork.None),
        };

    /// <summary>Clears the alarms from the snapshot. They belong to old members, and NOSPACE would block all writes.</summary>
    /// <returns>False if there were none.</returns>
    public async Task<bool> DisarmAsync(EtcdTopology desired, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdEndpointHealth> rows = await context.StartPoll(context.Settings.HealthTimeout).UntilAsync(
            () => context.Etcd.CheckAsync(desired, cancellationToken), now => now.Any(row => row.Healthy || row.Alarms.Count > 0),
            cancellationToken);
        if (rows.FirstOrDefault(r => r.Alarms.Count > 0) is not { } armed)
        {
            return false;
        }

        // The restore has checked before its first change that the database is smaller than the quota.
        context.Events.Warning(
            $"The snapshot contains the alarm {string.Join(", ", armed.Alarms)}. "
            + "Disarming the alarm, because the restored database is smaller than its quota.");
        foreach ((string id, EtcdAlarmKind alarm)
            in await context.Etcd.CallAsync(desired, armed.Member!, EtcdMaintenance.Alarms, cancellationToken))
        {
            await context.Etcd.CallAsync(desired, armed.Member!, EtcdMaintenance.Disarm(id, alarm), cancellationToken);
        }

        return true;
    }

    /// <exception cref="EtcdTimeoutException"><c>RestoreNotVerified</c>.</exception>
    public async Task VerifyAsync(RestoreState state, CancellationToken cancellationToken)
    {
        ClusterContext restored = context.With(state.Desired);
        Poll poll = context.StartPoll(context.Settings.HealthTimeout);
        ClusterView view = await poll.UntilAsync(
            () => restored.ObserveAsync([], cancellationToken), now => now.Quorum.IsMemberListKnown, cancellationToken);
        if (!view.Quorum.IsMemberListKnown)
        {
            throw NotVerified(string.Join("; ", view.Quorum.Problems));
        }

        RequirePlanned(view.Quorum);
        await DataComparison.CheckAsync(context.Etcd, view, context.Events.Warning, cancellationToken, absent: state.Missing);
        foreach (EtcdMember member in state.Members)
        {
            _verifiedRevision = await WriteAsync(member);
        }

        _verified = view.Quorum;

        async Task<long> WriteAsync(EtcdMember member)
        {
            while (true)
            {
                try
                {
                    return await context.Etcd.CallAsync(state.Desired, member, EtcdMaintenance.Write, cancellationToken);
                }
                catch (EtcdClusterException e) when (EtcdHealthClient.IsTimeout(e))
                {
                    if (!await poll.NextAsync(cancellationToken))
                    {
                        throw NotVerified($"{member} has not answered a write in time");
                    }
                }
            }
        }

        EtcdTimeoutException NotVerified(string why) => new(
            EtcdError.RestoreNotVerified, state.Desired, context.Settings.HealthTimeout.TotalSeconds, why)
        {
            Subject = state.Desired,
        };
    }

    /// <summary>
    /// Deletes the working folders, takes a backup if there is a schedule, and reports the result. A resumed restore reports
    /// <c>RestoreAlreadyFinished</c> instead if clients have already written, because the data then no longer equals the snapshot.
    /// </summary>
    public async Task CleanUpAsync(RestoreState state, EtcdTopology restored, CancellationToken cancellationToken)
    {
        RestoreRevisions revisions = await RevisionsAsync(state, cancellationToken);

        // A snapshot that is not on the workstation is read on a host. An interrupted restore may have deleted the working folder on some
        // hosts, so choose one that still has it.
        DataPosition? position = state.Source.Content is { } content
            ? DataPosition.Of(content)
            : await HostDatabase.PositionAsync(
                context.Hosts, state.Members.MaxBy(m => state.RecordOf(m) is not null)!, SnapshotPathOf(state), cancellationToken);
        await context.OnHostsAsync(
            state.Members, (_, session, token) => RestoreRecord.RemoveFolderAsync(session, restored, token), cancellationToken);
        if (restored.BackupSchedule is not null && context.Guard?.KeepsBackupTimers != true)
        {
            await ClusterRecorder.UpdateAsync(context.With(restored), cancellationToken);
            await new BackupSchedule(context.With(restored)).TakeFirstBackupAsync(state.Members, cancellationToken);
        }

        if (_undoSnapshot is null && File.Exists(state.UndoSnapshot))
        {
            ReportUndoSnapshot(SnapshotVerifier.Read(state.UndoSnapshot, cancellationToken));
        }

        // The record is written before the members start. If none of them could run yet, this command has started the cluster itself.
        bool hadStarted = state.Pending.Length == 0
            && state.Members.Any(m => state.RecordOf(m) is { HasStarted: true } && state.Hosts[m.Name].IsInstalled);
        long written = 0;
        if (hadStarted && position?.Revision is { } old)
        {
            long bump = _verifiedRevision >= revisions.First ? revisions.BumpFor(old) : 0;
            bool lackedKey = state.Source.Content?.ClusterUid != restored.ClusterUid;
            written = _verifiedRevision - old - bump - (lackedKey ? 1 : 0);
        }

        if (written > 0)
        {
            context.Events.Incomplete(new EtcdClusterException(EtcdError.RestoreAlreadyFinished, restored, written));
            return;
        }

        StoppedDatabase? stopped =
            _undoSnapshot is null ? null : await StoppedDatabase.FindNewestAsync(context, state, _undoSnapshot, cancellationToken);
        context.Events.Detail(new EtcdClusterRestore
        {
            Topology = restored,
            StagingPath = context.StagingPath,
            Source = state.Source.ToString(),
            ClusterId = _verified!.ClusterId ?? "",
            RestoredRevision = position?.Revision,
            RestoredIndex = position?.Index,
            RestoredTerm = position?.Term,
            NewestKnownRevision = Math.Max(revisions.NewestKnown, position?.Revision ?? 0),
            Revision = _verifiedRevision,
            Voters = _verified.Voters,
            Healthy = _verified.Healthy,
            Duration = context.Run.Timer.Elapsed,
            UndoSnapshotPath = _undoSnapshot?.Path,
            OldDataMember = stopped?.Member.Name,
            OldDataPath = stopped?.Path,
        });

        // After an earlier failure, the cluster may still serve its own data, and an undo would discard the newest writes.
        if (_undoSnapshot is { } saved)
        {
            RecommendUndo(saved, stopped);
        }
    }

    public void Dispose() => Inspector.Dispose();

    /// <summary>Requires that etcd's member list has exactly the topology's members, and no learner.</summary>
    /// <exception cref="EtcdClusterException"><c>RestoreMemberListMismatch</c>.</exception>
    internal static void RequirePlanned(EtcdQuorum found)
    {
        EtcdTopology desired = found.Topology;
        string planned = List(desired.Members.Select(m => $"{EtcdIds.Hex(EtcdIds.MemberId(desired, m))}={m.PeerUrl(desired)}"));
        string listed = List(found.Members.Select(m => $"{m.Id}={string.Join(',', m.PeerUrls)}{(m.IsLearner ? " (learner)" : "")}"));
        if (listed != planned)
        {
            throw new EtcdClusterException(EtcdError.RestoreMemberListMismatch, desired, listed, planned) { Subject = found };
        }

        static string List(IEnumerable<string> members) => string.Join(", ", members.Order(StringComparer.Ordinal));
    }

    private static string SnapshotPathOf(RestoreState state) => UnixPath.Join(RestoreRecord.Folder(state.Desired), "snapshot.db");

    // The cluster went on accepting writes between the snapshot and its stop.
    private void RecommendUndo(EtcdSnapshot saved, StoppedDatabase? stopped)
    {
        FollowUp.UndoRollback undo = new(saved.Path, request, _undoCluster);
        if (stopped is null)
        {
            undo = undo with { MayLackWritesAfter = saved.Revision };
        }
        else if (stopped.Revision > saved.Revision)
        {
            string folder = context.Staging.Snapshots.UndoFolder;
            string file = Path.Combine(folder, OtherDatabase.FileName(stopped.Member, stopped.Path, stopped.Revision));
            context.Events.Recommend(new FollowUp.DownloadOldData(stopped.Member, stopped.Path, stopped.Revision, folder));
            undo = undo with { Path = file, IsDatabase = true };
        }

        context.Events.Recommend(undo);
    }

    private void ReportUndoSnapshot(EtcdSnapshot saved)
    {
        _undoSnapshot = saved;

        // Data that was lost or restored by hand can lack the UID, and the member IDs that identify it now change with the restore.
        _undoCluster = saved.ClusterUid == context.Topology.ClusterUid ? null : ClusterIdentity.Of(saved, null).Name;
        context.Events.Warning($"A snapshot of the data from before the rollback is in {saved.Path}."
            + (_undoCluster is null ? "" : $" A rollback to that snapshot needs -SourceCluster {_undoCluster}."));
    }

    // The cluster may have regained its quorum during the upload, so the hosts are inspected again just before the members stop.
    private async Task<ClusterView?> RequireStoppableAsync(RestoreState state, CancellationToken cancellationToken)
    {
        await context.Hosts.ProbeSilentAsync(cancellationToken);
        OldHosts old = await Inspector.OldHostsNowAsync(state, cancellationToken);
        old.RequireGone(request.Original ?? context.Topology, context.StagingPath);
        RestoreState now = state with { Facts = await Inspector.ObserveHostsAsync(cancellationToken) };
        if (request.RollsBack)
        {
            // The operator has allowed stopping members that serve, so members that wait for a quorum need not answer the guard.
            await quorumGuard.RequireStoppableForRestoreAsync(state.ToStop, cancellationToken);
            ClusterView? cluster = await Checks.ObserveAsync(now, cancellationToken);
            if (cluster is { Quorum.HasQuorum: true })
            {
                await SaveUndoSnapshotAsync(state, cancellationToken);
            }

            return cluster;
        }

        ClusterView? view = await Checks.RequireQuorumLostAsync(now, planned: state, cancellationToken);
        EtcdMember[] running = [.. state.ToStop.Where(m => now.Hosts.GetValueOrDefault(m.Name, state.Hosts[m.Name]).Etcd
            is { IsRunning: true } or { IsKubeletRunning: true, Manifest: not null })];
        if (running.Length > 0)
        {
            // The guard cannot confirm the state of lost members if they are the majority. The operator has confirmed it instead.
            await (state.Desired.Members.Count == 1
                ? quorumGuard.RequireStoppableForRestoreAsync(running, cancellationToken)
                : quorumGuard.WaitUntilSafeToStopAsync(running, cancellationToken));
        }

        return view;
    }

    private async Task StopAsync(HostSession session, MemberTarget target, ClusterView? view, CancellationToken cancellationToken)
    {
        RemovableHost host = await MemberRemover.InspectAsync(session, target.Topology, target.Member, cancellationToken);
        bool isHealthy = view?.IsHealthy(target.Member) == true;
        bool isIdle = !isHealthy && host.Etcd.IsRunning && await IsIdleAsync(target, view, cancellationToken);
        await MemberRemover.StopAsync(
            session, target.Topology, host, context.Settings.StopTimeout, context.Log, cancellationToken, isHealthy, isIdle);
        await new DataRestorer(session, target).MarkStoppedAsync(cancellationToken);
    }

    private async Task<bool> IsIdleAsync(MemberTarget target, ClusterView? view, CancellationToken cancellationToken)
    {
        DataPosition? saved =
            await HostDatabase.PositionAsync(context.Hosts, target.Member, HostDatabase.PathOf(target.Topology), cancellationToken);
        bool isIdle = IdleMember.IsIdle(view?.Find(target.Member)?.Health, saved);
        if (isIdle)
        {
            context.Log.Verbose($"{target.HostName}: etcd has no leader and has saved all writes, so it is killed if its shutdown hangs");
        }

        return isIdle;
    }

    // Returns the revisions that an interrupted restore saved on the hosts, or computes them from the old data and caches them. Must be
    // called at least once before the old data is moved aside.
    private async Task<RestoreRevisions> RevisionsAsync(RestoreState state, CancellationToken cancellationToken)
    {
        _revisions ??= state.Members.Select(state.RecordOf).OfType<RestoreRecord>().Select(record => record.Revisions)
            .FirstOrDefault(recorded => recorded.ArePlausible);
        if (_revisions is null)
        {
            RestoreState now = state with { Facts = await Inspector.ReadDatabasesAsync(state.Facts, cancellationToken) };
            long newest = Math.Max(state.NewestKnownRevision, now.NewestRevisionOf(state.Members));
            _revisions = RestoreRevisions.After(newest, context.Clock.GetUtcNow());
        }

        return _revisions;
    }

    private PlanRequest Install(RestoreState state, EtcdTopology topology, IReadOnlyList<EtcdMember> members)
        => new(topology, members, context.StagingPath, new())
        {
            Kept = state.Manifests,
            FormerMembers = request.Original?.Members ?? [],
            OnlyManifests = state.IsInPlace,
            WithFurtherCas = state.IsInPlace ? [] : state.Ca.MembersWithFurtherCas(state, context.Topology.Members.Count),
        };

    private Task ForEachAsync(
        RestoreState state, IEnumerable<EtcdMember> members, Func<HostSession, MemberTarget, DataRestorer, CancellationToken, Task> work,
        CancellationToken cancellationToken)
        => context.OnHostsAsync(
            members,
            (member, session, token) =>
            {
                MemberTarget target = Install(state, state.Desired, state.Members).Target(member, session);
                return work(session, target, new DataRestorer(session, target), token);
            },
            cancellationToken);

    private IEnumerable<LostHost> LostHosts(RestoreState state)
    {
        EtcdTopology old = request.Original ?? context.Topology;
        IEnumerable<LostHost> lost =
            from name in request.LostMembers
            let member = context.Guard?.Facts.Staged.Topology?.Members.FirstOrDefault(m => m.Name == name)
                ?? old.Members.FirstOrDefault(m => m.Name == name) ?? new(name, name)
            let replaced = state.Timeline?.Parent?.ClusterId
            where replaced is not null && MemberUrl.IsValidHost(member.Address)
            select new LostHost(member.Address, member.EffectiveClientPort(old), replaced);

        // The operator may have named both a member and its address.
        return lost.Distinct();
    }
}
