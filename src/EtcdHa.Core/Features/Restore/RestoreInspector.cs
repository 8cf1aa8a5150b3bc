using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;

namespace EtcdHa.Core.Features.Restore;

/// <summary>Observes the source and the hosts of a restore, and finds an interrupted restore to resume. Changes nothing.</summary>
internal sealed class RestoreInspector(ClusterContext context, RestoreRequest request, RestoreChecks checks) : IDisposable
{
    private static readonly TimeSpan OldHostsMaxAge = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _closing = new();
    private OpenSnapshot? _snapshot;
    private RestoreSource? _source;
    private (OldHosts Hosts, long At)? _oldHosts;
    private (Task<OldHosts> Hosts, long At, int Returns)? _lastCheck;
    private bool _isResumed;
    private IReadOnlyList<string>? _keyCounts;

    private long? _newestKnown;
    private NewerCopies? _copies;

    private FactCollector Collector => field ??= new(
        context.Topology, context.StagingPath, context.Hosts, context.Etcd,
        new(context.Settings.ThrottleLimit)
        {
            NeedsHost = member => !request.LostMembers.Contains(member.Name),
            RemembersErrors = false,
            ReadHost = ReadUsableHostAsync,
        },
        context.Clock);

    /// <summary>Opens the snapshot or the surviving member, and inspects the hosts.</summary>
    /// <exception cref="EtcdClusterException"><c>ClusterNameMismatch</c>, <c>SnapshotRejected</c>, <c>RestoreHostUnreachable</c>,
    /// <c>RestoreWithoutQuorum</c>.</exception>
    public async Task<RestoreState> ObserveAsync(CancellationToken cancellationToken)
    {
        RestoreCa ca = RequireValidRequest();
        EtcdTopology topology = TopologyResolver.ResolveSettings(context.Topology, StagedTopology.Find(context.StagingPath));
        Task<RestoreSource> opening = Task.Run(() => _source ??= OpenSource(cancellationToken), cancellationToken);

        // Counting the keys takes as long as all the rest, and needs nothing from the hosts.
        using var optional = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task counting = CountKeysAsync(opening, context.Guard?.Facts.Quorum, optional.Token);
        try
        {
            (RestoreState state, EtcdQuorum? running) = await InspectAsync(topology, ca, opening, cancellationToken);
            if (running is null)
            {
                return state;
            }

            // The cluster may have had no quorum when the guard saw it.
            await counting;
            await CountKeysAsync(opening, running, cancellationToken);
            return state with { IsLive = true, KeyCounts = _keyCounts ?? [] };
        }
        finally
        {
            await optional.CancelAsync();
            await counting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Only the confirmation shows the counts, so the plan after the lock does not count again.
    private async Task CountKeysAsync(Task<RestoreSource> opening, EtcdQuorum? quorum, CancellationToken cancellationToken)
    {
        if (request.RollsBack && quorum is { HasQuorum: true })
        {
            _keyCounts ??= await RestoreKeyCounts.DescribeAsync(context, await opening, quorum, cancellationToken);
        }
    }

    // Also returns the cluster that a rollback replaces; null if it has no quorum.
    private async Task<(RestoreState State, EtcdQuorum? Running)> InspectAsync(
        EtcdTopology topology, RestoreCa ca, Task<RestoreSource> opening, CancellationToken cancellationToken)
    {
        // Verify the snapshot while the hosts are inspected. If both fail, report the snapshot, regardless of which failed first.
        Task<ClusterFacts> collecting = CollectAsync();
        await Task.WhenAll(opening, collecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        RestoreSource source = await opening;
        EtcdTopology desired = request.OnlyMember is { } only
            ? topology.Without([.. topology.Members.Where(m => m.Name != only)])
            : topology;
        string token = InitialClusterToken.New(RandomNumberGenerator.GetBytes);
        var origin = new RestoreOrigin(context, request, source);
        ClusterFacts facts = (await collecting).WithFiles(backups: null, source.Content is { } read ? [new(read, source.Backup)] : []);
        var state = new RestoreState(Bootstrapped(desired, token, origin.Uid), source, ca, facts)
        {
            Dropped = [.. topology.Members.Except(desired.Members)],
        };

        // An interrupted restore of this snapshot has passed the check, and may have changed the topology's addresses since.
        bool isResumed = Credible(state).Any(record => record.SourceId == source.Id);
        if (!isResumed)
        {
            origin.RequireAllowed();
        }

        if (!QuorumRule.IsMajority(state.Members.Length, desired.Members.Count))
        {
            string names = string.Join(", ", state.Missing.AsEnumerable());
            throw new EtcdClusterException(EtcdError.RestoreWithoutQuorum, names) { Subject = topology };
        }

        if (Resumed(state, origin.Uid) is { } resumed && !HasPassedRevision(resumed))
        {
            state = resumed;
        }

        Task<RestoreState> completing = CompleteAsync(state, origin, isResumed, cancellationToken);
        Task<EtcdQuorum?> running = request.RollsBack && state.Pending.Length > 0
            ? checks.FindRunningAsync(state, cancellationToken)
            : Task.FromResult<EtcdQuorum?>(null);
        await Task.WhenAll(completing, running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (await completing, await running);

        async Task<ClusterFacts> CollectAsync() => await ReadDatabasesAsync(await ObserveHostsAsync(cancellationToken), cancellationToken);
    }

    // Adds the manifests, the other copies of the data, the old hosts, and what follows from them.
    private async Task<RestoreState> CompleteAsync(
        RestoreState state, RestoreOrigin origin, bool isResumed, CancellationToken cancellationToken)
    {
        state = await WithManifestsAsync(WithSizes(state), cancellationToken);
        EtcdClusterException? sourceRefusal = null;
        if (!request.IsCopy && !isResumed && context.Guard is not null)
        {
            _copies ??= await NewerCopies.ReadAsync(context, request, state, cancellationToken);
            sourceRefusal = _copies.Refusal();
        }

        _newestKnown ??= Math.Max(origin.HighestRevision, state.NewestRevisionOf(state.Pending));
        OldHosts oldHosts = await FindOldHostsAsync(state, isResumed, cancellationToken);
        long sourceRevision = state.NewestRevisionOf(state.Pending.Where(member => member == state.Source.Survivor));
        return state with
        {
            NewestKnownRevision = _newestKnown.Value,
            OldHosts = oldHosts,
            Timeline = origin.TimelineOf(state with { OldHosts = oldHosts }, sourceRevision),
            SourceRelation = origin.SourceRelation,
            UndoSnapshot = context.Staging.Snapshots.List()
                .FirstOrDefault(path => state.Members.Any(m => state.RecordOf(m)?.UndoSnapshot == Path.GetFileName(path))),
            OtherCopies = [.. _copies?.Notes() ?? []],
            SourceRefusal = sourceRefusal,
            SourceRevision = sourceRevision,
            WithoutCertificates = state switch
            {
                { IsInPlace: true } => [],
                { Ca.IsStaged: true } => await CertificateReissue.FindAsync(context.With(state.Desired), state.Members, cancellationToken),
                _ => state.Members,
            },
        };
    }

    /// <summary>Probes the old hosts again while the data is built, because a dead one costs a timeout.</summary>
    public void BeginOldHostCheck(RestoreState state)
    {
        // Read first, so that a host that returns as the search begins is counted.
        int returns = context.Hosts.Returns;
        var search = new OldHostSearch(context, request, state, _isResumed);
        _lastCheck = (search.InspectAgainAsync(state.OldHosts, _ => true, _closing.Token), context.Clock.GetTimestamp(), returns);
    }

    /// <summary>Returns what is at the old hosts now; nothing before <see cref="BeginOldHostCheck"/>.</summary>
    public async Task<OldHosts> OldHostsNowAsync(RestoreState state, CancellationToken cancellationToken)
    {
        if (_lastCheck is not { } last)
        {
            return OldHosts.None;
        }

        OldHosts found = await last.Hosts.WaitAsync(cancellationToken);
        bool isOutdated = context.Clock.GetElapsedTime(last.At) > OldHostsMaxAge || context.Hosts.Returns != last.Returns;
        return await new OldHostSearch(context, request, state, _isResumed)
            .InspectAgainAsync(found, host => isOutdated || host.HasAnswered, cancellationToken);
    }

    public void Dispose()
    {
        _closing.Cancel();
        _closing.Dispose();
        _snapshot?.Dispose();
    }

    /// <summary>
    /// Identifies a restore, so that a later run can resume it. The ID includes the image, because only some etcd versions can raise the
    /// revision, so images can build different data from the same snapshot.
    /// </summary>
    public static string IdOf(RestoreSource source, EtcdTopology desired)
        => $"{source.Id} for {desired.ClusterId} by {EtcdImage.For(desired)}";

    // The cluster ID marks the cluster as existing. Without it, a member that later loses its data could bootstrap a separate cluster.
    private static EtcdTopology Bootstrapped(EtcdTopology topology, string token, string? uid)
    {
        EtcdTopology restored = topology with { InitialClusterToken = token, InitialClusterTokenGenerated = false, ClusterId = null };
        string id = EtcdIds.Hex(EtcdIds.ClusterId(restored));
        return restored with { ClusterId = id, ClusterUid = uid ?? ClusterUid.Derive(id, caSha256: null), MemberListGuessed = false };
    }

    // A record waives checks and supplies the token for all hosts, so one host's is not enough. A restore records itself on all its hosts
    // before it changes anything, and the topology has the token before the records are removed.
    private IEnumerable<RestoreRecord> Credible(RestoreState state)
    {
        RestoreRecord[] records = [.. state.Hosts.Values.Select(host => host.Restore).OfType<RestoreRecord>()];
        var most = MostHosts.Say(records, record => record.Token, state.Desired.Members.Count);
        return records.Where(
            record => record.Token == context.Topology.InitialClusterToken || (most is { IsMajority: true } && record.Token == most.Value));
    }

    // Returns the state from which to resume an interrupted restore of the same source; null if none can be resumed.
    private RestoreState? Resumed(RestoreState state, string? uid)
    {
        RestoreRecord[] restoreRecords =
            [.. Credible(state).Where(r => r.Source == IdOf(state.Source, Bootstrapped(state.Desired, r.Token, uid)))];
        if (restoreRecords.Length == 0)
        {
            return null;
        }

        // If some restored members have run while others are not restored yet, the restore must start again. The others would get the same
        // cluster ID, but older data.
        RestoreState resumed = state with { Desired = Bootstrapped(state.Desired, restoreRecords[0].Token, uid) };
        bool hasRun = restoreRecords.Any(r => r.HasStarted)
            || resumed.Members.Any(m => resumed.IsRestored(m) && resumed.RecordOf(m) is null);

        // A member that has been replaced since has another ID than the restore would verify.
        bool hasNewMember = resumed.Members.Any(
            m => DataOwnership.Of(resumed.Desired, m, resumed.Hosts[m.Name].Data).Owner == EtcdDataOwner.ThisCluster);
        return hasNewMember || (hasRun && resumed.Pending.Length > 0) ? null : resumed;
    }

    // A silent host costs a timeout, so it is probed again only if the operator has taken some time to confirm. An answer is never reused.
    private async Task<OldHosts> FindOldHostsAsync(RestoreState state, bool isResumed, CancellationToken cancellationToken)
    {
        _isResumed = isResumed;
        var search = new OldHostSearch(context, request, state, isResumed);
        if (state.Pending.Length == 0)
        {
            return await search.FindReturnedAsync(cancellationToken);
        }

        if (_oldHosts is { } last && context.Clock.GetElapsedTime(last.At) <= OldHostsMaxAge)
        {
            return await search.InspectAgainAsync(last.Hosts, host => host.HasAnswered, cancellationToken);
        }

        OldHosts found = await search.FindAsync(cancellationToken);
        _oldHosts = (found, context.Clock.GetTimestamp());
        return found;
    }

    private RestoreCa RequireValidRequest()
    {
        EtcdTopology named = request.IsCopy ? request.Original! : context.Topology;
        if (request.ClusterName != named.ToString())
        {
            throw new EtcdClusterException(EtcdError.ClusterNameMismatch, request.ClusterName, named) { Subject = named };
        }

        RestoreCa ca = RestoreCa.Of(context, request);
        if (request.SnapshotPath is null && context.Topology.Members.All(m => m.Name != request.Survivor))
        {
            throw new EtcdTopologyException(EtcdError.MemberNotFound, request.Survivor, string.Join(", ", context.Topology.Members));
        }

        StagedTopology.RefuseForeign(context.Topology, context.StagingPath);
        return ca;
    }

    private RestoreSource OpenSource(CancellationToken cancellationToken)
    {
        if (request.SnapshotPath is not { } path)
        {
            return new(request.Survivor!) { Survivor = context.Topology.Members.First(m => m.Name == request.Survivor) };
        }

        _snapshot ??= OpenSnapshot.Of(path, cancellationToken);
        return RestoreSource.Of(_snapshot, request, cancellationToken);
    }

    private static RestoreState WithSizes(RestoreState state)
    {
        if (state.Source.Survivor is not { } survivor || !state.Pending.Contains(survivor))
        {
            return state with { DatabaseSize = state.Source.Content?.DatabaseSize ?? 0 };
        }

        DatabaseSummary database = state.DatabaseOf(survivor);
        return state with
        {
            DatabaseSize = database.Size ?? 0,
            SurvivorVoters = database.Members?.Current.Count(m => !m.IsLearner) ?? 0,
        };
    }

    /// <exception cref="EtcdClusterException"><c>RestoreHostUnreachable</c>: a host that is not named as lost does not answer.</exception>
    public async Task<ClusterFacts> ObserveHostsAsync(CancellationToken cancellationToken)
    {
        const FactParts Parts = FactParts.Hosts | FactParts.DiskSpace | FactParts.Kubelet | FactParts.Damage | FactParts.Copies;
        foreach (EtcdMember member in context.Topology.Members)
        {
            context.Events.Progress(member, "Inspecting");
        }

        ClusterFacts known = context.Guard?.Facts ?? new(context.Topology, new(context.StagingPath), [], context.Clock.GetUtcNow());
        (ClusterFacts facts, Inspection[] inspections) = await Collector.ReinspectAsync(known, Parts, cancellationToken);
        Inspection[] unnamed =
        [
            .. inspections.Where(one => one.Error is not null && !request.LostMembers.Contains(one.Member.Name))
                .OrderBy(one => one.Member.Name, StringComparer.Ordinal),
        ];
        if (unnamed.Length > 0)
        {
            throw UnreachableError([.. unnamed.Select(one => one.Member.Name)], [.. unnamed.Select(one => one.Error!)]);
        }

        return facts;
    }

    /// <inheritdoc cref="FactCollector.AddDatabasesAsync"/>
    public Task<ClusterFacts> ReadDatabasesAsync(ClusterFacts facts, CancellationToken cancellationToken)
        => Collector.AddDatabasesAsync(facts, cancellationToken);

    // A node that has left the control plane must not get a member again, so it counts as a host that cannot be used.
    private static async Task<HostFacts> ReadUsableHostAsync(
        HostSession session, EtcdMember member, HostQuery<HostFacts> query, CancellationToken cancellationToken)
    {
        HostFacts host = await session.QueryAsync(query, cancellationToken);
        if (host.HasLeftControlPlane)
        {
            throw new EtcdHostException(EtcdError.NodeNotStacked, session.HostName, member) { Subject = member };
        }

        return host;
    }

    // A host with an unknown key, or one that wants a sudo password, is not lost. Its own error has the remedy.
    private EtcdHaException UnreachableError(string[] members, Exception[] causes)
    {
        EtcdHaException? rejection = causes.OfType<EtcdHaException>().FirstOrDefault(cause => !SilentHosts.IsUnreachable(cause));
        if (rejection is not null && request.IsCopy)
        {
            return rejection;
        }

        string why = string.Join("; ", causes.Select(cause => cause.Message.TrimEnd('.')));
        var error = new EtcdClusterException(EtcdError.RestoreHostUnreachable, string.Join(", ", members), why)
        {
            Subject = context.Topology,
            ToConfirm = members,
        };
        if (rejection is not null)
        {
            error.Advice = Message.Join([rejection.Advice, error.Advice]);
        }

        return error;
    }

    // Another restore may have come after the interrupted one. Resuming would then reuse revisions that clients have seen.
    private static bool HasPassedRevision(RestoreState resumed)
    {
        EtcdMember[] old = [.. resumed.Members.Where(m => !resumed.IsRestored(m))];
        long? first = resumed.Members.Min(m => resumed.RecordOf(m)?.Revisions.First);
        return resumed.NewestRevisionOf(old) >= first;
    }

    // A manifest that was moved aside counts if an interrupted restore moved it, or if it has this cluster's token, as after an uninstall.
    private async Task<RestoreState> WithManifestsAsync(RestoreState state, CancellationToken cancellationToken)
    {
        KeptManifest?[] found = await Task.WhenAll(state.Members.Select(member => KeptManifests.ForIdentityAsync(
            context.With(state.Desired), member, member,
            pod => pod.Settings.GetValueOrDefault("name") == member.Name && (state.Hosts[member.Name].Restore is not null
                || pod.Settings.GetValueOrDefault(MemberArguments.InitialClusterToken) == context.Topology.InitialClusterToken),
            cancellationToken)));
        Dictionary<string, KeptManifest> kept =
            state.Members.Zip(found).Where(pair => pair.Second is not null).ToDictionary(pair => pair.First.Name, pair => pair.Second!);
        state = state with { Manifests = kept };
        foreach (EtcdMember member in state.Members.Where(m => state.DatabaseSize >= state.KeptQuota(m)))
        {
            kept[member.Name] = kept[member.Name] with { RaisesQuota = true };
        }

        return state;
    }
}
