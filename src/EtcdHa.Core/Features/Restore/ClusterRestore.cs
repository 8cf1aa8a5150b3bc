using System.Collections.Concurrent;
using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Restore;

/// <summary>
/// Implements the individual steps of a cluster restore for <see cref="RestoreProcedure"/>. Each step can safely be repeated after an
/// interruption.
/// </summary>
internal sealed class ClusterRestore(ClusterContext context, RestoreRequest request, QuorumGuard quorumGuard) : IDisposable
{
    private readonly long _start = context.Clock.GetTimestamp();
    private readonly ConcurrentDictionary<string, RestoreTool> _tools = new(StringComparer.Ordinal);

    private OpenSnapshot? _snapshot;
    private RestoreSource? _source;
    private RestoreRevisions? _revisions;
    private EtcdQuorum? _verified;
    private Dictionary<string, KeptManifest> _manifests = [];

    /// <summary>
    /// Collects the information that is needed to plan a restore. Opens the data to restore (a snapshot or a surviving member), and
    /// inspects the hosts.
    /// </summary>
    /// <exception cref="EtcdClusterException">The restore is not possible. The error ID is <c>ClusterNameMismatch</c>,
    /// <c>SnapshotRejected</c>, <c>RestoreHostUnreachable</c> or <c>RestoreWithoutQuorum</c>.</exception>
    public async Task<RestoreState> ObserveAsync(CancellationToken cancellationToken)
    {
        RestoreSource source = _source ??= OpenSource(cancellationToken);
        EtcdTopology topology = RecordedSettings.Apply(
            StagedTopology.WithCaKeyHost(context.Topology, StagedTopology.Find(context.StagingPath)), context.StagingPath);
        var state = new RestoreState(
            Bootstrapped(topology, InitialClusterToken.New(RandomNumberGenerator.GetBytes)), source,
            await ObserveHostsAsync(topology, cancellationToken));
        await quorumGuard.RequireAsync(state.Members, NextStartRule.WithNewManifest, cancellationToken);
        if (!QuorumRule.IsMajority(state.Members.Length, topology.Members.Count))
        {
            string names = string.Join(", ", state.Missing.AsEnumerable());
            throw new EtcdClusterException(EtcdError.RestoreWithoutQuorum, names) { Subject = topology };
        }

        state = Resumed(state) ?? state;
        _manifests = await ReadManifestsAsync(state, cancellationToken);
        return state with
        {
            WithoutCertificates = await MemberCertificatesPhase.FindAsync(context.With(state.Desired), state.Members, cancellationToken),
        };
    }

    /// <summary>Checks that a restore is necessary: the cluster must have lost its quorum, and must be unable to regain it.</summary>
    /// <exception cref="EtcdClusterException"><c>ClusterHasQuorum</c>: the cluster has a quorum. <c>QuorumRecoverable</c>: the cluster
    /// could regain its quorum. <c>SurvivorDataMissing</c>: the member to restore from has no data.</exception>
    public async Task RequireQuorumLostAsync(RestoreState state, CancellationToken cancellationToken)
    {
        EtcdQuorum now = (await quorumGuard.ObserveAsync([], cancellationToken)).Quorum;
        if (now.HasQuorum == true)
        {
            throw new EtcdClusterException(EtcdError.ClusterHasQuorum, context.Topology) { Subject = now };
        }

        // Refuse the restore if a majority of the members still have their etcd data. Starting those members would regain the quorum, so a
        // restore is not needed.
        EtcdMember[] able = RestoreRule.Recoverable(
            context.Topology, state.Pending.Where(m => !state.IsRestored(m)), m => state.Hosts[m.Name].Stored);
        if (able.Length > 0)
        {
            throw new EtcdClusterException(EtcdError.QuorumRecoverable, string.Join(", ", able.AsEnumerable())) { Subject = now };
        }

        if (state.Source.Survivor is { } survivor && state.MarkOf(survivor)?.HasFile != true
            && state.Hosts.GetValueOrDefault(survivor.Name)?.Data.Metadata is null)
        {
            throw new EtcdClusterException(EtcdError.SurvivorDataMissing, survivor.Name) { Subject = survivor };
        }
    }

    public Phase Preflight(RestoreState state) => InstallPhase.Preflight(context, Install(state.Desired, state.Pending), anyData: true);

    public Task RequireInstallableAsync(RestoreState state, CancellationToken cancellationToken)
        => InstallPhase.RequireSameCaAsync(context, Install(state.Desired, state.Members), cancellationToken);

    /// <summary>
    /// Writes a marker file on each host, so that an interrupted restore can be resumed. Also checks that each host can run a suitable
    /// restore tool (etcdutl or etcdctl). If the cluster is restored from a surviving member, this method runs before that member is
    /// stopped.
    /// </summary>
    public async Task PrepareAsync(RestoreState state, CancellationToken cancellationToken)
    {
        RestoreRevisions revisions = await RevisionsAsync(state, cancellationToken);
        await ForEachAsync(state, state.Pending, async (session, target, restorer, token) =>
        {
            await restorer.MarkAsync(IdOf(state.Source, state.Desired), revisions, token);
            RestoreTool tool = await RestoreTool.FindAsync(session, target, context.Log, token);
            _tools[target.Member.Name] = tool.CanBumpRevision || request.MayKeepRevision
                ? tool
                : throw new EtcdHostException(EtcdError.RevisionBumpUnsupported, target.HostName, tool.Program) { Subject = target.Member };
        }, cancellationToken);
        if (_tools.Values.Any(tool => !tool.CanBumpRevision))
        {
            context.Events.Warning("The restore does not bump the etcd revision, so new writes may reuse old revision numbers. "
                + "Clients that cached data before the restore may not notice that their cache is outdated.");
        }
    }

    public Task StopAsync(RestoreState state, IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
        => ForEachAsync(state, members, (session, target, _, token) => StopAsync(session, target, token), cancellationToken);

    public async Task StopSurvivorAsync(RestoreState state, CancellationToken cancellationToken)
    {
        EtcdMember survivor = state.Source.Survivor!;
        await RequireStoppableAsync(state, cancellationToken);
        await StopAsync(state, state.Pending.Where(m => m != survivor), cancellationToken);
        await ForEachAsync(state, [survivor], async (session, target, restorer, token) =>
        {
            await StopAsync(session, target, token);
            await restorer.KeepDatabaseAsync(token);
        }, cancellationToken);
    }

    public async Task BuildDataAsync(RestoreState state, CancellationToken cancellationToken)
    {
        RestoreRevisions revisions = await RevisionsAsync(state, cancellationToken);
        RestoreSource here = state.Source;
        if (here.Survivor is { } survivor)
        {
            context.Events.Progress(survivor, "Checking the member's data");
            RemoteFile kept = await RemoteFile.OpenAsync(
                await context.Hosts.OpenAsync(survivor, cancellationToken), SnapshotPathOf(state), cancellationToken);
            here = await here.FetchAsync(kept, context.StagingPath, cancellationToken);
        }

        await using FileStream? fetched = state.Source.File is null ? here.File : null;
        EtcdSnapshot content = here.Content!;
        await ForEachAsync(state, state.Pending, async (session, target, restorer, token) =>
        {
            await restorer.DeleteStaleFilesAsync(content.Sha256, token);
            RestoreRecord? mark = await session.QueryAsync(RestoreRecord.Query(state.Desired), token);
            if (mark is { IsReady: true })
            {
                return;
            }

            if (mark is not { HasFile: true })
            {
                string size = EtcdHealthText.Size(content.Length);
                await restorer.UploadAsync(
                    here.File!, content.Sha256,
                    sent => context.Events.Progress(target.Member, $"Uploading: {EtcdHealthText.Size(sent)} of {size}"), token);
            }

            context.Events.Progress(target.Member, "Building the new data directory");
            RestoreTool tool = _tools[target.Member.Name];
            long raiseBy = tool.CanBumpRevision ? revisions.BumpFor(content.Revision ?? 0) : 0;
            await restorer.BuildAsync(tool, raiseBy, hasChecksum: content.Findings.Count == 0, token);
        }, cancellationToken);
    }

    public async Task SwapDataAsync(RestoreState state, CancellationToken cancellationToken)
    {
        await RequireStoppableAsync(state, cancellationToken);
        await ForEachAsync(state, state.Pending, async (session, target, restorer, token) =>
        {
            await StopAsync(session, target, token);
            await restorer.SwapAsync(token);
        }, cancellationToken);
    }

    /// <summary>
    /// Saves the restored cluster's topology in the staging folder and the topology file. Also records on each host that its restored
    /// member has started.
    /// </summary>
    /// <returns>The topology of the restored cluster.</returns>
    public async Task<EtcdTopology> RecordAsync(RestoreState state, CancellationToken cancellationToken)
    {
        EtcdTopology desired = state.Desired;
        await ForEachAsync(state, state.Members, (_, _, restorer, token) => restorer.MarkStartedAsync(token), cancellationToken);
        StagedTopology.Write(desired, context.StagingPath);
        TopologyRecorder.RecordInFile(
            context.Topology, context.StagingPath, file => file.WithMemberOf(desired, desired.Members[0]), context.Events.Warning);
        return await new BackupSchedule(context.With(desired)).AdoptAsync(desired, state.Members, cancellationToken);
    }

    public Task StartAsync(RestoreState state, EtcdTopology restored, CancellationToken cancellationToken) => InstallPhase.RunAsync(
        context, Install(restored, state.Members), new() { Started = token => DisarmAsync(restored, token), TakesFirstBackup = false },
        cancellationToken);

    public async Task VerifyAsync(RestoreState state, CancellationToken cancellationToken)
    {
        ClusterView view = await context.With(state.Desired).ObserveAsync([], cancellationToken);
        RequirePlanned(view.Quorum);
        await DataComparison.CheckAsync(context.Etcd, view, context.Events.Warning, cancellationToken);
        foreach (EtcdMember member in state.Members)
        {
            await context.Etcd.CallAsync(state.Desired, member, EtcdMaintenance.Write, cancellationToken);
        }

        _verified = view.Quorum;
    }

    /// <summary>
    /// Finishes a restore. Deletes the temporary files on the hosts, takes a backup if the cluster has a backup schedule, and outputs the
    /// result of the restore.
    /// </summary>
    /// <remarks>
    /// If an interrupted restore is resumed after clients have already written to the restored cluster, the cluster's data no longer equals
    /// the snapshot. This method then reports the error <c>RestoreAlreadyFinished</c>.
    /// </remarks>
    public async Task CleanUpAsync(RestoreState state, EtcdTopology restored, CancellationToken cancellationToken)
    {
        RestoreRevisions revisions = await RevisionsAsync(state, cancellationToken);

        // Get the etcd revision of the snapshot from which the cluster was restored. If the snapshot is not on the workstation, use the
        // copy in the temporary restore folder on a host. An interrupted restore may already have deleted that folder on some hosts, so
        // choose a host that still has it.
        DataPosition? position = state.Source.Content is { } content
            ? DataPosition.Of(content)
            : await HostDatabase.PositionAsync(
                context.Hosts, state.Members.MaxBy(m => state.MarkOf(m) is not null)!, SnapshotPathOf(state), cancellationToken);
        await context.OnHostsAsync(
            state.Members, (_, session, token) => RestoreRecord.RemoveFolderAsync(session, restored, token), cancellationToken);
        long revision = (await context.Etcd.HashAsync(restored, state.Members[0], 0, cancellationToken)).LatestRevision;

        // Take the first scheduled backup of the restored cluster. This must happen after the etcd revision has been read above. That
        // revision is used to detect whether clients have written to etcd since the restore. The backup script also writes an etcd key, so
        // an earlier backup would be mistaken for a write by a client.
        if (restored.BackupSchedule is not null)
        {
            await new BackupSchedule(context.With(restored)).TakeFirstBackupAsync(state.Members, cancellationToken);
        }

        // The mark is written before the members start. If none of them could run yet, this command has started the cluster itself.
        bool hadStarted = state.Pending.Length == 0
            && state.Members.Any(m => state.MarkOf(m) is { HasStarted: true } && state.Hosts[m.Name].Stored.IsInstalled);
        long written = hadStarted && position?.Revision is { } old
            ? revision - old - (revision >= revisions.First ? revisions.BumpFor(old) : 0)
            : 0;
        if (written > 0)
        {
            context.Events.Incomplete(new EtcdClusterException(EtcdError.RestoreAlreadyFinished, restored, written));
            return;
        }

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
            Revision = revision,
            Voters = _verified.Voters,
            Serving = _verified.Serving,
            Duration = context.Clock.GetElapsedTime(_start),
        });
    }

    public void Dispose() => _snapshot?.Dispose();

    /// <summary>
    /// Verifies that etcd's member list contains exactly the members of the restored cluster's topology, and that none of them is a
    /// learner.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>RestoreMemberListMismatch</c>.</exception>
    internal static void RequirePlanned(EtcdQuorum found)
    {
        EtcdTopology desired = found.Topology;
        string planned = List(desired.Members.Select(m => $"{EtcdIds.Hex(EtcdIds.MemberId(desired, m))}={m.PeerUrl(desired)}"));
        string listed = List(found.Members.Select(m => $"{m.Id}={string.Join(',', m.PeerUrls)}{(m.IsLearner ? " (learner)" : "")}"));
        if (!found.IsMemberListKnown || listed != planned)
        {
            throw new EtcdClusterException(
                EtcdError.RestoreMemberListMismatch, desired, found.IsMemberListKnown ? listed : "?", planned)
            { Subject = found };
        }

        static string List(IEnumerable<string> members) => string.Join(", ", members.Order(StringComparer.Ordinal));
    }

    // Returns an ID that identifies a cluster restore. A later command uses the ID to recognize an interrupted restore and resume it. The
    // ID includes the name of the etcd image, because different images can produce different data from the same snapshot. The data differs
    // because only some etcd versions can raise the etcd revision during a restore.
    private static string IdOf(RestoreSource source, EtcdTopology desired)
        => $"{source.Id} for {desired.ClusterId} by {EtcdImage.For(desired)}";

    // Returns a copy of the topology with the given initial-cluster-token, and with the cluster ID computed from that token. The cluster ID
    // marks the cluster as existing. Without the ID, a member that later loses its data could bootstrap a separate cluster.
    private static EtcdTopology Bootstrapped(EtcdTopology topology, string token)
    {
        EtcdTopology restored = topology with { InitialClusterToken = token, IsTokenGenerated = false, ClusterId = null };
        return restored with { ClusterId = EtcdIds.Hex(EtcdIds.ClusterId(restored)) };
    }

    // Looks on the hosts for an interrupted restore that used the same source (a snapshot or a surviving member) as the current restore.
    // Returns the state from which to resume the interrupted restore, or null if there is none that can be resumed.
    private static RestoreState? Resumed(RestoreState state)
    {
        RestoreRecord[] marks =
        [
            .. state.Hosts.Values.Select(host => host.Mark).OfType<RestoreRecord>()
                .Where(mark => mark.Source == IdOf(state.Source, Bootstrapped(state.Desired, mark.Token))),
        ];
        if (marks.Length == 0)
        {
            return null;
        }

        // An interrupted restore may have started etcd on some restored members while other members were not yet restored. Such a restore
        // must not be resumed. The remaining members would get the same cluster ID as the members that already ran, but older data. Return
        // null in that case, so that the restore starts again from the beginning.
        RestoreState resumed = state with { Desired = Bootstrapped(state.Desired, marks[0].Token) };
        bool hasRun = marks.Any(mark => mark.HasStarted) || resumed.Members.Any(m => resumed.IsRestored(m) && resumed.MarkOf(m) is null);
        return hasRun && resumed.Pending.Length > 0 ? null : resumed;
    }

    private static string SnapshotPathOf(RestoreState state) => UnixPath.Join(RestoreRecord.Folder(state.Desired), "snapshot.db");

    private RestoreSource OpenSource(CancellationToken cancellationToken)
    {
        EtcdTopology topology = context.Topology;
        if (request.ClusterName != topology.ToString())
        {
            throw new EtcdClusterException(EtcdError.ClusterNameMismatch, request.ClusterName, topology) { Subject = topology };
        }

        // Fail if the staging folder has no etcd CA. A restore must not create a new CA, because the API servers trust only the existing CA
        // and could no longer connect to etcd.
        context.Staging.Ca.Read(context.Clock.GetUtcNow());
        _snapshot = request.SnapshotPath is { } path ? OpenSnapshot.Of(path, cancellationToken) : null;
        RestoreSource source = _snapshot is not null ? RestoreSource.Of(_snapshot, topology, request, cancellationToken)
            : topology.Members.FirstOrDefault(m => m.Name == request.Survivor) is { } member ? new(member.Name) { Survivor = member }
            : throw new EtcdTopologyException(EtcdError.MemberNotFound, request.Survivor, string.Join(", ", topology.Members));
        if (!request.MayBeForeign)
        {
            StagedTopology.RefuseForeign(topology, context.StagingPath);
        }

        return source;
    }

    private async Task<IReadOnlyDictionary<string, RestoreHost>> ObserveHostsAsync(
        EtcdTopology topology, CancellationToken cancellationToken)
    {
        var found = new ConcurrentDictionary<string, RestoreHost>(StringComparer.Ordinal);
        var silent = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await context.With(context.Events with { HostFailed = (member, error) => silent[member.Name] = error.Message }).ForEachHostAsync(
            topology.Members,
            async (member, token) =>
            {
                context.Events.Progress(member, "Inspecting");
                HostSession session = await context.Hosts.OpenAsync(member, token);
                HostQuery<DataDirectoryState> data = DataDirectoryState.Query(topology, member);
                HostQuery<RestoreRecord?> mark = RestoreRecord.Query(topology);
                HostQuery<MemberState> state = MemberState.Query(topology, member, KubeletOptions.Of(topology, member));
                HostAnswer answer = await session.QueryAsync([data, mark, state], token);
                found[member.Name] = new(answer.Of(data), answer.Of(mark), answer.Of(state));
            },
            cancellationToken);
        string[] unnamed = [.. silent.Keys.Except(request.LostMembers).Order(StringComparer.Ordinal)];
        string why = string.Join("; ", unnamed.Select(name => silent[name].TrimEnd('.')));
        return unnamed.Length == 0 ? found
            : throw new EtcdClusterException(EtcdError.RestoreHostUnreachable, string.Join(", ", unnamed), why) { Subject = topology };
    }

    // Inspects the hosts again just before the restore stops members, and checks that stopping them is still safe. This second inspection
    // is needed because the cluster may have regained its quorum while the snapshot to restore was being uploaded.
    private async Task RequireStoppableAsync(RestoreState state, CancellationToken cancellationToken)
    {
        RestoreState now = state with { Hosts = await ObserveHostsAsync(state.Desired, cancellationToken) };
        await RequireQuorumLostAsync(now, cancellationToken);
        EtcdMember[] running = [.. state.Pending.Where(m => now.Hosts.GetValueOrDefault(m.Name, state.Hosts[m.Name]).MayRun)];
        if (running.Length > 0)
        {
            await quorumGuard.WaitUntilSafeToStopAsync(running, cancellationToken);
        }
    }

    private async Task StopAsync(HostSession session, MemberTarget target, CancellationToken cancellationToken)
    {
        MemberState state = await session.QueryAsync(MemberState.Query(target.Topology, target.Member, target.Kubelet), cancellationToken);
        await MemberRemover.StopAsync(session, state, context.Settings.StopTimeout, context.Log, cancellationToken);
    }

    // Returns two etcd revisions: the newest revision known before the restore, and the higher revision at which the restored cluster
    // starts. If an interrupted restore saved both revisions on the hosts, this method returns the saved values. If no revisions were
    // saved, this method computes them from the members' old data and caches them. Call this method at least once before the restore moves
    // the old data aside.
    private async Task<RestoreRevisions> RevisionsAsync(RestoreState state, CancellationToken cancellationToken)
    {
        return _revisions ??= state.Members.Select(state.MarkOf).OfType<RestoreRecord>().FirstOrDefault()?.Revisions
            ?? RestoreRevisions.After(await NewestKnownAsync(), context.Clock.GetUtcNow());

        async Task<long> NewestKnownAsync()
        {
            DataPosition?[] found = await Task.WhenAll(state.Members.Where(m => state.Hosts[m.Name].Data.HasMember)
                .Select(m => HostDatabase.PositionAsync(context.Hosts, m, HostDatabase.PathOf(state.Desired), cancellationToken)));
            return found.Append(state.Source.Content is { } content ? DataPosition.Of(content) : null).Max(p => p?.Revision) ?? 0;
        }
    }

    // Clears the etcd alarms that the restored cluster inherited from the snapshot. The alarms belong to old members that no longer exist.
    // An inherited NOSPACE alarm would make the restored cluster reject writes.
    private async Task DisarmAsync(EtcdTopology desired, CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdEndpointHealth> rows = await context.StartPoll(context.Settings.HealthTimeout).UntilAsync(
            () => context.Etcd.CheckAsync(desired, cancellationToken),
            now => now.Any(r => r.Healthy || r.Alarms.Count > 0),
            cancellationToken);
        if (rows.FirstOrDefault(r => r.Alarms.Count > 0) is not { } armed)
        {
            return;
        }

        string alarms = string.Join(", ", armed.Alarms);
        long quota = armed.DbSizeQuota ?? EtcdQuota.Of(desired, armed.Member!);
        if (armed.DbSize >= quota)
        {
            throw new EtcdClusterException(EtcdError.RestoreQuotaExceeded, desired, alarms, armed.DbSize, quota) { Subject = desired };
        }

        context.Events.Warning(
            $"The snapshot contains the alarm {alarms}. "
            + "Disarming the alarm, because the restored database is smaller than its quota.");
        foreach ((string id, EtcdAlarmKind alarm)
            in await context.Etcd.CallAsync(desired, armed.Member!, EtcdMaintenance.Alarms, cancellationToken))
        {
            await context.Etcd.CallAsync(desired, armed.Member!, EtcdMaintenance.Disarm(id, alarm), cancellationToken);
        }
    }

    private PlanRequest Install(EtcdTopology topology, IReadOnlyList<EtcdMember> members)
        => new(topology, members, context.StagingPath, new()) { Kept = _manifests };

    // A manifest that was moved aside counts if an interrupted restore moved it, or if it has this cluster's token, as after an uninstall.
    private async Task<Dictionary<string, KeptManifest>> ReadManifestsAsync(RestoreState state, CancellationToken cancellationToken)
    {
        KeptManifest?[] found = await Task.WhenAll(state.Members.Select(member => KeptManifests.ForIdentityAsync(
            context.With(state.Desired), member, member,
            pod => pod.Settings.GetValueOrDefault("name") == member.Name && (state.Hosts[member.Name].Mark is not null
                || pod.Settings.GetValueOrDefault(MemberArguments.InitialClusterToken) == context.Topology.InitialClusterToken),
            cancellationToken)));
        return state.Members.Zip(found).Where(pair => pair.Second is not null).ToDictionary(pair => pair.First.Name, pair => pair.Second!);
    }

    private Task ForEachAsync(
        RestoreState state, IEnumerable<EtcdMember> members, Func<HostSession, MemberTarget, DataRestorer, CancellationToken, Task> work,
        CancellationToken cancellationToken)
        => context.OnHostsAsync(
            members,
            (member, session, token) =>
            {
                MemberTarget target = Install(state.Desired, state.Members).Target(member, session);
                return work(session, target, new DataRestorer(session, target), token);
            },
            cancellationToken);
}
