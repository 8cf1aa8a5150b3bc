using System.Collections.Concurrent;
using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Snapshots;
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
/// Makes a cluster that has lost its quorum anew, of one snapshot or of the data one member still has. Every host gets its new data beside
/// the old first; only when all have it, the old etcds end for good, the data is exchanged, and all start together as a cluster with a
/// token of its own, so that nobody of the old one is ever let in. What the hosts have tells where an interrupted run goes on.
/// </summary>
/// <param name="request">The topology as it was given; its token does not matter.</param>
/// <param name="lost">Names of members whose hosts are gone for good.</param>
internal sealed class ClusterRestore(
    ClusterContext context, PlanRequest request, RestoreSource source, IReadOnlyCollection<string> lost)
{
    private readonly long _start = context.Clock.GetTimestamp();
    private readonly ConcurrentDictionary<string, Found> _found = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, RestoreTool> _tools = new(StringComparer.Ordinal);
    private readonly HostFailures _failures = new(context.Events);
    private readonly QuorumGuard _quorumGuard = context.With(request.Topology).NewQuorumGuard();

    private EtcdTopology _desired = request.Topology;

    /// <summary>Told the new cluster's topology as soon as the hosts have its data and the staging folder its token, whatever comes of
    /// the start.</summary>
    public Action<EtcdTopology> Staged { get; init; } = _ => { };

    /// <summary>Called when the restored cluster has been verified. The hosts still record the restore, so a run that is interrupted
    /// during the call can be resumed.</summary>
    public Func<CancellationToken, Task> Verified { get; init; } = _ => Task.CompletedTask;

    /// <summary>The file that all members' data is made of, on each host.</summary>
    private string KeptPath => UnixPath.Join(RestoreMark.Folder(_desired), "snapshot.db");

    private BackupSchedule Backups => new(context.With(_desired));

    /// <summary>The members whose hosts are there.</summary>
    private EtcdMember[] Members => [.. request.Topology.Members.Where(m => _found.ContainsKey(m.Name))];

    /// <summary>Those to be given the new data: all, as long as the survivor has its old, which may have grown since.</summary>
    private EtcdMember[] Open => source.Survivor is { } survivor && Members.Contains(survivor) && !IsDone(survivor)
        ? Members
        : [.. Members.Where(m => !IsDone(m))];

    /// <summary>Looks at the hosts and at the cluster, and changes nothing.</summary>
    /// <returns>What will be done, in words.</returns>
    /// <exception cref="EtcdClusterException"><c>HostMayServe</c>, <c>EtcdStillServes</c>, <c>EtcdMayServe</c>,
    /// <c>RestoreWithoutQuorum</c>, <c>SurvivorWithoutData</c>: there is, or could be, a quorum; or nothing to restore.</exception>
    public async Task<string> ObserveAsync(CancellationToken cancellationToken)
    {
        await ObserveHostsAsync(cancellationToken);
        await _quorumGuard.RequireAsync(Members, NextStartRule.WithNewManifest, cancellationToken);
        EtcdMember[] missing = [.. request.Topology.Members.Except(Members)];
        if (Members.Length <= missing.Length)
        {
            string names = string.Join(", ", missing.Select(m => m.Name));
            throw new EtcdClusterException(EtcdError.RestoreWithoutQuorum, names) { Subject = request.Topology };
        }

        RestoreMark[] marks =
            [.. _found.Values.Select(f => f.Mark).OfType<RestoreMark>().Where(m => m.Source == IdOf(Bootstrapped(m.Token)))];
        if (marks.Length > 0)
        {
            _desired = Bootstrapped(marks[0].Token);
            if (Open.Length > 0 && (marks.Any(m => m.HasStarted) || Members.Any(m => IsDone(m) && MarkOf(m) is null)))
            {
                // Members ran with the new data already: one that lost it since must not get older one under the same ID.
                marks = [];
            }
        }

        if (marks.Length == 0)
        {
            _desired = Bootstrapped(InitialClusterToken.New(RandomNumberGenerator.GetBytes));
        }

        if (Open.Length == 0)
        {
            return $"Finish the interrupted restore from {source}: start the members and clean up. No data is replaced";
        }

        await RequireLossAsync(cancellationToken);
        return $"Restore the cluster on {string.Join(", ", Members.Select(m => m.Name))} from {source}; what each has now is moved aside"
            + (Members.Any(_desired.HoldsCaKey) ? $"; {_desired.CaKeyHost} gets the CA's private key (caKeyHost)" : "")
            + (missing.Length > 0 ? $"; {string.Join(", ", missing.Select(m => m.Name))} is to be repaired later" : "")
            + (marks.Length > 0 ? $" (goes on with a restore that was interrupted; {Open.Length} hosts are left)" : "");
    }

    /// <param name="mayKeepRevision">True: also where the image's etcd is too old to raise the revision.</param>
    /// <returns>Null when a host failed, which was told; the next run goes on there.</returns>
    public async Task<EtcdClusterRestore?> RunAsync(bool mayKeepRevision, CancellationToken cancellationToken)
    {
        context.BeginChanges();
        await _quorumGuard.LockAsync(Members, cancellationToken);

        // The question may have been open for long: another etcd may run now than when it was asked.
        _found.Clear();
        await ObserveAsync(cancellationToken);
        EtcdMember[] open = Open;
        if (open.Length > 0 && !await PassPreflightAsync(open, cancellationToken))
        {
            return null;
        }

        foreach (EtcdMember member in Members)
        {
            await LostMemberKeys.ReissueAsync(
                _desired, member, request.StagingPath, context.Hosts, context.Clock.GetUtcNow(), cancellationToken);
        }

        RestoreRevisions revisions = Members.Select(MarkOf).OfType<RestoreMark>().FirstOrDefault()?.Revisions
            ?? RestoreRevisions.After(await NewestKnownAsync(cancellationToken), context.Clock.GetUtcNow());
        await PrepareAsync(open, revisions, mayKeepRevision, cancellationToken);

        // Only a running member with data keeps members without data from bootstrapping an empty cluster. So they are disabled first.
        await DisableAsync(open.Where(m => _found[m.Name].Data.Metadata is null), cancellationToken);
        if (_failures.Count == 0 && source.Survivor is { } survivor && open.Contains(survivor))
        {
            await ClearStopAsync(open, cancellationToken);
            await DisableAsync(open.Where(m => m != survivor), cancellationToken);
            await ForEachAsync([survivor], "Ending its etcd", async (target, restorer, token) =>
            {
                await StopAsync(survivor, token);
                await restorer.KeepDatabaseAsync(token);
            }, cancellationToken);
        }

        if (_failures.Count == 0 && open.Length > 0)
        {
            await MakeDataAsync(open, revisions, cancellationToken);
        }

        if (_failures.Count > 0)
        {
            return null;
        }

        await ClearStopAsync(open, cancellationToken);
        await ForEachAsync(open, "Exchanging its data", async (target, restorer, token) =>
        {
            await StopAsync(target.Member, token);
            await restorer.PutAsync(token);
        }, cancellationToken);
        bool hadStarted = open.Length == 0 && Members.Any(m => MarkOf(m) is { HasStarted: true });
        await ForEachAsync(Members, "Starting", (_, restorer, token) => restorer.MarkStartedAsync(token), cancellationToken);
        EtcdClusterRestore? result = _failures.Count > 0 ? null : await StartAsync(revisions, cancellationToken);

        // The cluster has been in use since the interrupted run, so it no longer holds just the restored data.
        long written = hadStarted && result is { RestoredRevision: { } restored }
            ? result.Revision - restored
                - (result.Revision >= revisions.First ? revisions.RaiseOf(source.Content?.Revision ?? restored) : 0)
            : 0;

        // The backup comes last, because it writes its record to etcd.
        if (result is not null && _desired.BackupSchedule is not null)
        {
            await Backups.TakeFirstBackupAsync(Members, cancellationToken);
        }

        return written > 0 ? throw new EtcdClusterException(EtcdError.RestoreAlreadyFinished, _desired, written) { Subject = _desired }
            : result;
    }

    /// <summary>Proves that the cluster's own list has the members that were planned, as voters, and no others.</summary>
    /// <exception cref="EtcdClusterException"><c>RestoredMembersDiffer</c>.</exception>
    internal static void RequirePlanned(EtcdQuorum found)
    {
        EtcdTopology desired = found.Topology;
        string planned = List(desired.Members.Select(m => $"{EtcdIds.Hex(EtcdIds.MemberId(desired, m))}={m.PeerUrl(desired)}"));
        string listed = List(found.Members.Select(m => $"{m.Id}={string.Join(',', m.PeerUrls)}{(m.IsLearner ? " (learner)" : "")}"));
        if (!found.IsListKnown || listed != planned)
        {
            throw new EtcdClusterException(
                EtcdError.RestoredMembersDiffer, desired, found.IsListKnown ? listed : "?", planned)
            { Subject = found };
        }

        static string List(IEnumerable<string> members) => string.Join(", ", members.Order(StringComparer.Ordinal));
    }

    // Of the same file for the same members by the same program: another one may raise revisions where the first could not.
    private string IdOf(EtcdTopology desired) => $"{source.Id} for {desired.ClusterId} by {EtcdImage.For(desired)}";

    // Its ID is known beforehand; a member that loses its data later does not found a cluster of its own with it.
    private EtcdTopology Bootstrapped(string token)
    {
        EtcdTopology founding = request.Topology with { InitialClusterToken = token, IsTokenGenerated = false, ClusterId = null };
        return founding with { ClusterId = EtcdIds.Hex(EtcdIds.ClusterId(founding)) };
    }

    private async Task ObserveHostsAsync(CancellationToken cancellationToken)
    {
        var silent = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await context.With(context.Events with { HostFailed = (member, error) => silent[member.Name] = error.Message }).ForEachHostAsync(
            request.Topology.Members,
            async (member, token) =>
            {
                context.Events.Progress(member, "Looking");
                HostSession session = await context.Hosts.OpenAsync(member, token);
                HostQuery<DataDirectoryState> data = DataDirectoryState.Query(request.Topology, member);
                HostQuery<RestoreMark?> mark = RestoreMark.Query(request.Topology);
                HostQuery<MemberState> state = StateOf(member, session);
                HostAnswer answer = await session.QueryAsync([data, mark, state], token);
                _found[member.Name] = new(answer.Of(data), answer.Of(mark), answer.Of(state));
            },
            cancellationToken);
        string[] unnamed = [.. silent.Keys.Except(lost).Order(StringComparer.Ordinal)];
        if (unnamed.Length > 0)
        {
            string why = string.Join("; ", unnamed.Select(name => silent[name].TrimEnd('.')));
            throw new EtcdClusterException(EtcdError.HostMayServe, string.Join(", ", unnamed), why) { Subject = request.Topology };
        }
    }

    private async Task RequireLossAsync(CancellationToken cancellationToken)
    {
        EtcdQuorum now = (await _quorumGuard.ObserveAsync([], cancellationToken)).Quorum;
        if (now.HasQuorum == true)
        {
            throw new EtcdClusterException(EtcdError.EtcdStillServes, request.Topology) { Subject = now };
        }

        // Once their etcds run, they may serve.
        EtcdMember[] able = DataGroup.Largest(Open.Where(m => !IsDone(m)), m => _found[m.Name].Data);
        if (able.Length > request.Topology.Members.Count / 2)
        {
            throw new EtcdClusterException(EtcdError.EtcdMayServe, string.Join(", ", able.Select(m => m.Name))) { Subject = now };
        }

        if (source.Survivor is { } survivor && MarkOf(survivor)?.HasFile != true
            && _found.GetValueOrDefault(survivor.Name)?.Data.Metadata is null)
        {
            throw new EtcdClusterException(EtcdError.SurvivorWithoutData, survivor.Name) { Subject = survivor };
        }
    }

    private bool IsDone(EtcdMember member)
        => DataOwnership.Of(_desired, member, _found[member.Name].Data).Owner == EtcdDataOwner.ThisMember;

    private RestoreMark? MarkOf(EtcdMember member)
        => _found.GetValueOrDefault(member.Name)?.Mark is { } mark && mark.Token == _desired.InitialClusterToken ? mark : null;

    private Task<bool> PassPreflightAsync(IReadOnlyList<EtcdMember> members, CancellationToken cancellationToken)
        => new ClusterInstaller(context)
            .PassPreflightAsync(request with { Topology = _desired, Members = members }, cancellationToken, anyData: true);

    // Looked at and asked once for all, just before: whoever serves by now is not ended.
    private async Task ClearStopAsync(EtcdMember[] members, CancellationToken cancellationToken)
    {
        if (members.Length == 0)
        {
            return;
        }

        EtcdMember[] known = Members;
        await ObserveHostsAsync(cancellationToken);
        await RequireLossAsync(cancellationToken);
        foreach (EtcdMember back in Members.Except(known))
        {
            // Without new data it must not start with the others; it is repaired later.
            _found.TryRemove(back.Name, out _);
        }

        EtcdMember[] running = [.. members.Where(m => _found[m.Name].State is var state
            && (state.IsRunning || (state.Kubelet.IsRunning && state.Found.Contains(state.Paths.Manifest))))];
        if (running.Length > 0)
        {
            context.Events.Progress(null, "Making sure that no quorum is left");
            await _quorumGuard.WaitUntilSafeToStopAsync(running, cancellationToken);
        }
    }

    private Task DisableAsync(IEnumerable<EtcdMember> members, CancellationToken cancellationToken)
        => ForEachAsync([.. members], "Disabling the member", (target, _, token) => StopAsync(target.Member, token), cancellationToken);

    private async Task StopAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        MemberState state = await session.QueryAsync(StateOf(member, session), cancellationToken);
        await MemberRemover.StopAsync(session, state, context.Settings.StopTimeout, context.Run.Log, cancellationToken);
    }

    private HostQuery<MemberState> StateOf(EtcdMember member, HostSession session)
        => MemberState.Query(request.Topology, member, request.Target(member, session).Kubelet);

    private async Task<long> NewestKnownAsync(CancellationToken cancellationToken)
    {
        DataPosition?[] found = await Task.WhenAll(Members.Where(m => _found[m.Name].Data.HasMember)
            .Select(m => HostDatabase.PositionAsync(context.Hosts, m, HostDatabase.PathOf(_desired), cancellationToken)));
        return found.Append(source.Content is null ? null : DataPosition.Of(source.Content)).Max(p => p?.Revision) ?? 0;
    }

    // What would keep a host from making its data is found while the survivor still runs.
    private async Task PrepareAsync(
        EtcdMember[] open, RestoreRevisions revisions, bool mayKeepRevision, CancellationToken cancellationToken)
    {
        await ForEachAsync(open, "Looking for etcd's restore", async (target, restorer, token) =>
        {
            await restorer.MarkAsync(IdOf(_desired), revisions, token);
            RestoreTool tool = await RestoreTool.FindAsync(
                await context.Hosts.OpenAsync(target.Member, token), target, context.Run.Log, token);
            _tools[target.Member.Name] = tool.CanRaiseRevision || mayKeepRevision
                ? tool
                : throw new EtcdHostException(EtcdError.RestoreKeepsRevision, target.HostName, tool.Program) { Subject = target.Member };
        }, cancellationToken);
        if (_tools.Values.Any(tool => !tool.CanRaiseRevision))
        {
            context.Events.Warning("Revisions are not raised: a client that saw the old cluster may take new data for what it knows.");
        }
    }

    private async Task MakeDataAsync(EtcdMember[] open, RestoreRevisions revisions, CancellationToken cancellationToken)
    {
        RestoreSource here = source;
        if (source.Survivor is { } survivor)
        {
            context.Events.Progress(survivor, "Checking its data");
            RemoteFile kept = await RemoteFile.OfAsync(
                await context.Hosts.OpenAsync(survivor, cancellationToken), KeptPath, cancellationToken);
            here = await source.FetchAsync(kept, request.StagingPath, cancellationToken);
        }

        await using FileStream? fetched = source.File is null ? here.File : null;
        EtcdSnapshot content = here.Content!;
        RemoteFile file = RemoteFile.Of(here.File!, content.Sha256);
        await ForEachAsync(open, "Making its new data", async (target, restorer, token) =>
        {
            await restorer.KeepOnlyOfAsync(file, token);
            HostSession session = await context.Hosts.OpenAsync(target.Member, token);
            RestoreMark? mark = await session.QueryAsync(RestoreMark.Query(_desired), token);
            if (mark is { IsReady: true })
            {
                return;
            }

            if (mark is not { HasFile: true })
            {
                await restorer.UploadAsync(file, token);
            }

            RestoreTool tool = _tools[target.Member.Name];
            long raiseBy = tool.CanRaiseRevision ? revisions.RaiseOf(content.Revision ?? 0) : 0;
            await restorer.MakeAsync(tool, raiseBy, hasChecksum: content.Findings.Count == 0, token);
        }, cancellationToken);
    }

    private async Task<EtcdClusterRestore?> StartAsync(RestoreRevisions revisions, CancellationToken cancellationToken)
    {
        using (StagingLock.Take(request.StagingPath))
        {
            StagedTopology.Write(_desired, request.StagingPath);
        }

        Staged(_desired);
        _desired = await Backups.AdoptAsync(_desired, Members, cancellationToken);
        var installer = new ClusterInstaller(context.With(_failures.Events))
        {
            Started = DisarmAsync,
            TakesFirstBackup = false,
        };
        EtcdRun? run = await installer.InstallAsync(
            request with { Topology = _desired, Members = Members }, _ => Task.FromResult(true), checkHosts: false,
            error => _failures.Events.HostFailed(Members[0], error), cancellationToken);
        if (run is null || _failures.Count > 0)
        {
            return null;
        }

        context.Events.Progress(null, "Proving the cluster");
        ClusterView view = await context.With(_desired).ObserveAsync([], cancellationToken);
        RequirePlanned(view.Quorum);
        await DataComparison.CheckAsync(context.Etcd, view, context.Events.Warning, cancellationToken);
        foreach (EtcdMember member in Members)
        {
            await context.Etcd.CallAsync(_desired, member, EtcdMaintenance.Write, cancellationToken);
        }

        await Verified(cancellationToken);

        // A run that was interrupted may have cleaned up on some hosts.
        DataPosition? restored = source.Content is { } content
            ? DataPosition.Of(content)
            : await HostDatabase.PositionAsync(context.Hosts, Members.MaxBy(m => MarkOf(m) is not null)!, KeptPath, cancellationToken);
        await ForEachAsync(
            Members, "Cleaning up",
            async (target, _, token)
                => await RestoreMark.RemoveFolderAsync(await context.Hosts.OpenAsync(target.Member, token), target.Topology, token),
            cancellationToken);
        return new EtcdClusterRestore
        {
            Topology = _desired,
            StagingPath = request.StagingPath,
            Source = source.ToString(),
            ClusterId = view.Quorum.ClusterId ?? "",
            RestoredRevision = restored?.Revision,
            RestoredIndex = restored?.Index,
            RestoredTerm = restored?.Term,
            NewestKnownRevision = Math.Max(revisions.NewestKnown, restored?.Revision ?? 0),
            Revision = (await context.Etcd.HashAsync(_desired, Members[0], 0, cancellationToken)).Newest,
            Voters = view.Quorum.Voters,
            Serving = view.Quorum.Serving,
            Duration = context.Clock.GetElapsedTime(_start),
        };
    }

    // A snapshot has the alarms that were on, raised by members that are no more: with NOSPACE the cluster would take no write.
    private async Task DisarmAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<EtcdEndpointHealth> rows = await context.StartPoll(context.Settings.HealthTimeout).UntilAsync(
            () => context.Etcd.CheckAsync(_desired, cancellationToken),
            now => now.Any(r => r.Healthy || r.Alarms.Count > 0),
            cancellationToken);
        if (rows.FirstOrDefault(r => r.Alarms.Count > 0) is not { } armed)
        {
            return;
        }

        string alarms = string.Join(", ", armed.Alarms);
        long quota = armed.DbSizeQuota ?? EtcdQuota.Of(_desired, armed.Member!);
        if (armed.DbSize >= quota)
        {
            throw new EtcdClusterException(EtcdError.RestoredWithoutSpace, _desired, alarms, armed.DbSize, quota) { Subject = _desired };
        }

        context.Events.Warning($"The snapshot had the alarm {alarms}. It is disarmed, as the data has room.");
        foreach ((string id, EtcdAlarmKind alarm)
            in await context.Etcd.CallAsync(_desired, armed.Member!, EtcdMaintenance.Alarms, cancellationToken))
        {
            await context.Etcd.CallAsync(_desired, armed.Member!, EtcdMaintenance.Disarm(id, alarm), cancellationToken);
        }
    }

    private Task ForEachAsync(
        IReadOnlyList<EtcdMember> members, string doing, Func<MemberTarget, DataRestorer, CancellationToken, Task> work,
        CancellationToken cancellationToken)
        => _failures.Count > 0 ? Task.CompletedTask : context.With(_failures.Events).ForEachHostAsync(
            members,
            async (member, token) =>
            {
                context.Events.Progress(member, doing);
                HostSession session = await context.Hosts.OpenAsync(member, token);
                MemberTarget target = (request with { Topology = _desired }).Target(member, session);
                await work(target, new DataRestorer(session, target), token);
            },
            cancellationToken);

    private sealed record Found(DataDirectoryState Data, RestoreMark? Mark, MemberState State);
}
