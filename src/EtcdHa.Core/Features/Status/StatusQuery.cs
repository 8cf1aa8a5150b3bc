using System.Collections.Concurrent;
using System.Globalization;
using EtcdHa.Core.Cluster.Diagnosis;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Status;

/// <summary>
/// Collects the <see cref="StatusFacts"/> of one cluster in two rounds. The first round queries etcd and the hosts in parallel. The second
/// round compares the data and the connections of the healthy members, and reads the logs and databases of the others. Changes nothing.
/// </summary>
internal sealed class StatusQuery : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, HostDetails> _details = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _hostErrors = new(StringComparer.Ordinal);
    private readonly EtcdTopology _topology;
    private readonly string _stagingPath;
    private readonly SshAccess _ssh;
    private readonly StatusOptions _options;
    private readonly TimeProvider _clock;
    private readonly ClusterHosts _hosts;
    private readonly EtcdClusterClient _etcd;

    public StatusQuery(EtcdTopology topology, string stagingPath, SshAccess ssh, StatusOptions options, TimeProvider clock)
    {
        (_topology, _stagingPath, _ssh, _options, _clock) = (topology, stagingPath, ssh, options, clock);
        _hosts = new(ssh.Connector, member => ssh.Targets.Resolve(member, topology));
        _etcd = NewClient();
    }

    private EtcdRoute Route => _topology.ThroughSsh ? EtcdRoute.Ssh : _options.Route;

    /// <summary>Returns the error of a failed query in one line.</summary>
    public static string Describe(Exception error, TimeSpan timeout) => error is OperationCanceledException
        ? string.Create(CultureInfo.InvariantCulture, $"no answer within {timeout.TotalSeconds} s")
        : error.Message.ReplaceLineEndings(" ");

    public static ClusterView NotQueried(EtcdTopology topology, string reason)
        => new() { Quorum = StatusFacts.NotQueried(topology, reason), Hosts = new Dictionary<string, HostEtcd>() };

    public async Task<StatusFacts> RunAsync(CancellationToken cancellationToken)
    {
        // Stop waiting shortly before the timeout, so that the facts that have arrived can still be reported.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_options.Timeout * 0.9);
        using var optional = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
        bool checksAll = _options is { ChecksBackupsAndControlPlane: true, SkipsHosts: false };

        Task<ClusterView> observing = ObserveAsync(limit.Token);
        Task<InspectedHost?[]> inspecting = Task.WhenAll(
            _topology.Members.Where(_ => !_options.SkipsHosts).Select(m => InspectAsync(m, limit.Token)));
        Task<IReadOnlyList<EtcdMember>> forcing = OrAsync(_etcd.ForcingNewClusterAsync(_topology, optional.Token), _ => []);
        Task<DateTimeOffset?> expiry = OrAsync(_etcd.EarliestCertificateExpiryAsync(_topology, optional.Token), _ => null);
        Task<EtcdBackupSchedule?> schedule = checksAll ? ScheduleAsync(cancellationToken) : Task.FromResult<EtcdBackupSchedule?>(null);
        Task<IReadOnlyList<ControlPlaneCheck>> controlPlane = !checksAll ? Task.FromResult<IReadOnlyList<ControlPlaneCheck>>([])
            : ControlPlaneCertificates.CheckAsync(
                _topology, _ssh.Connector, _ssh.Targets, _options.HostTimeout, _clock.GetUtcNow(), cancellationToken);

        // The checks of the peer certificates and of --force-new-cluster hang if a firewall drops traffic to a port. Once the members have
        // answered, give these checks only a little more time.
        ClusterView view = await observing;
        optional.CancelAfter(_options.MemberTimeout / 4);
        await Task.WhenAll(inspecting, forcing, expiry, schedule, controlPlane);

        var reader = new ClusterFactsReader(_topology, _stagingPath, request: null, _hosts, NewClient, _topology.Members.Count, _clock);
        StatusFacts first = new(view, reader.WithStagingFolder((await inspecting).OfType<InspectedHost>()));
        Task<ClusterFacts> history = OrAsync(reader.WithHistoryAsync(first.Cluster, limit.Token), _ => first.Cluster);
        Task<IReadOnlyList<EtcdDataComparison>> comparison = CompareAsync(first, limit.Token);
        Task<IReadOnlyList<EtcdEndpointHealth>> local = OrAsync(CheckFromHostsAsync(first, limit.Token), _ => []);
        Task<PeerLink[]> links = CheckLinksAsync(first, limit.Token);
        Task<KubeadmConfigCheck?> kubeadm = checksAll && first.HasQuorum && _topology.ManagedBy == EtcdManager.EtcdHa
            ? KubeadmConfigStatus.CheckAsync(_topology, _ssh, _options.MemberTimeout, limit.Token)
            : Task.FromResult<KubeadmConfigCheck?>(null);
        await Task.WhenAll(
        [
            history, comparison, local, links, kubeadm,
            .. first.OwnHosts.Select(host => OrAsync(ExplainAsync(first, host, limit.Token), _ => false)),
        ]);
        string? keyError = null;
        IReadOnlyDictionary<EtcdMember, UidKey> keys = await OrAsync(
            UidKey.ReadAllAsync(_etcd, first.Quorum, error => keyError = error, limit.Token),
            error =>
            {
                keyError = Describe(error, _options.Timeout);
                return new Dictionary<EtcdMember, UidKey>();
            });
        cancellationToken.ThrowIfCancellationRequested();
        HashSet<string> awaiting = [.. (await local).Where(row => row.HasHandshakeTimedOut).Select(row => row.Member!.Name)];
        StatusFacts facts = new(view, await history)
        {
            AreHostsSkipped = _options.SkipsHosts,
            IsThroughSsh = Route != EtcdRoute.Direct,
            HostErrors = _hostErrors,
            Details = _details.ToDictionary(d => d.Key, d => d.Value with { IsAwaitingFirstQuorum = awaiting.Contains(d.Key) }),
            Comparison = await comparison,
            UidKeys = keys,
            UidKeyError = keyError,
            Links = await links,
            ForcingNewCluster = await forcing,
            CertificateNotAfter = await expiry,
            ControlPlane = await controlPlane,
            KubeadmConfig = await kubeadm,
            Schedule = await schedule,
            Backups = _options.Backups,
            BackupFolder = _options.BackupFolder,
            Snapshots = _options.Snapshots,
        };
        if (facts.Cluster.IsMemberListOutdated)
        {
            facts = facts with { Cluster = await OrAsync(reader.WithHistoryAsync(facts.Cluster, limit.Token), _ => facts.Cluster) };
        }

        bool mayNeedRestore = facts.DataLoss is not null || (!facts.HasQuorum && facts.OwnHosts.Any());
        return !mayNeedRestore ? facts : await OrAsync(Task.Run(() => WithSafetySnapshot(facts, limit.Token), limit.Token), _ => facts);
    }

    public async ValueTask DisposeAsync()
    {
        await _etcd.DisposeAsync();
        await _hosts.DisposeAsync();
    }

    // Returns the result of a query, or a substitute if the query fails or times out.
    private static async Task<T> OrAsync<T>(Task<T> query, Func<Exception, T> substitute)
    {
        try
        {
            return await query;
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            return substitute(e);
        }
    }

    // The last snapshot from before a risky change can be newer than every backup. Verifying it takes time, so only a restore needs it.
    private StatusFacts WithSafetySnapshot(StatusFacts facts, CancellationToken cancellationToken)
    {
        foreach (string path in new StagingFolder(_stagingPath).Snapshots.WithoutLoss())
        {
            SavedSnapshot saved = new(SnapshotVerifier.Read(path, cancellationToken));
            if (saved.Content.Integrity == EtcdSnapshotIntegrity.Verified && facts.OwnerOf(saved) == Ownership.Ours)
            {
                bool isBest = facts.Snapshots.Where(other => facts.OwnerOf(other) == Ownership.Ours)
                    .All(other => facts.History.RankOf(other.Revision).CompareTo(facts.History.RankOf(saved.Revision)) < 0);
                return isBest ? facts with { Snapshots = [.. facts.Snapshots, saved] } : facts;
            }
        }

        return facts;
    }

    private EtcdClusterClient NewClient() => NewClient(Route);

    private EtcdClusterClient NewClient(EtcdRoute route) => new(
        new HealthProbe(
            new EtcdHealthClient(), route == EtcdRoute.Direct ? null : _ssh.Connector, _ssh.Targets,
            directFirst: route == EtcdRoute.DirectThenSsh),
        _options.SkipsHosts && route == EtcdRoute.Direct ? null : _hosts, _stagingPath, _options.MemberTimeout);

    // If no member is healthy and a TLS handshake timed out, repeats the health check from the members' own hosts. The result tells members
    // that wait for a quorum from a network fault between the workstation and the hosts.
    private async Task<IReadOnlyList<EtcdEndpointHealth>> CheckFromHostsAsync(StatusFacts facts, CancellationToken cancellationToken)
    {
        if (_options.SkipsHosts || facts.RespondingClusterId is not null || !facts.Health.Any(row => row.HasHandshakeTimedOut))
        {
            return [];
        }

        await using EtcdClusterClient tunneled = NewClient(EtcdRoute.Ssh);
        return await tunneled.CheckAsync(_topology, cancellationToken);
    }

    private Task<ClusterView> ObserveAsync(CancellationToken cancellationToken) => OrAsync(
        new ClusterObserver(_topology, _etcd, _options.SkipsHosts ? null : _hosts, _clock, _options.HostTimeout)
            .ObserveAsync([], cancellationToken),
        error => NotQueried(_topology, Describe(error, _options.Timeout)));

    private async Task<InspectedHost?> InspectAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        HostQuery<InspectedHost> host = InspectedHost.Query(_topology, member);
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(_topology, member);
        HostQuery<long?> size = DataDirectoryState.SizeQuery(_topology);
        HostQuery<long?> free = FreeSpaceQuery(_topology.DataDirectory);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_options.HostTimeout);
        try
        {
            HostSession session = await _hosts.OpenAsync(member, limit.Token);
            HostCertificates files = new(new(_clock.GetUtcNow(), TimeSpan.Zero), HostCertificates.TemplateFor(session, _topology, member));
            (IReadOnlyList<EtcdCertificateStatus> certificates, HostAnswer answer) = await files.OfNextStartAsync(
                session, [host, data, size, free, HostRuns.Holder], reply => reply.Of(host).Etcd.NextStart, limit.Token);
            _details[member.Name] = new()
            {
                FreeBytes = answer.Of(free),
                DatabaseSize = answer.Of(size),
                WrittenAt = answer.Of(data).WrittenAt,
                CertificateFiles = certificates,
                LockHolder = _options.IgnoresLocks ? null : answer.Of(HostRuns.Holder),
            };
            return answer.Of(host);
        }
        catch (Exception e) when (e is EtcdHaException or OperationCanceledException)
        {
            _hostErrors[member.Name] = Describe(e, _options.HostTimeout);
            return null;
        }
    }

    private static HostQuery<long?> FreeSpaceQuery(string directory) => new(
        $"{PreflightFunctions.Nearest}stat -f -c 'free|%a|%S' -- \"$(nearest {PosixShell.Quote(directory)})\" || :"
            .ReplaceLineEndings("\n"),
        answer => answer.Rows("free", 2).FirstOrDefault() is [var count, var length]
            && long.TryParse(count, CultureInfo.InvariantCulture, out long blocks)
            && long.TryParse(length, CultureInfo.InvariantCulture, out long blockSize) ? blocks * blockSize : null);

    // Reads the log and the database revision of an unhealthy member. Returns whether anything was read.
    private async Task<bool> ExplainAsync(StatusFacts facts, InspectedHost host, CancellationToken cancellationToken)
    {
        EtcdMember member = host.Member;
        if (facts.IsHealthy(member))
        {
            return false;
        }

        TimeSpan? maxAge = host.Etcd.HasExited ? null : EtcdLog.Recent;
        _details[member.Name] = _details[member.Name] with
        {
            HasExitedWithEditedManifest = host.Etcd.HasExited && _topology.ManagedBy == EtcdManager.EtcdHa
                && (EtcdPod.Parse(host.Etcd.Manifest) is not { } pod
                    || ManifestDrift.Of(pod, EtcdPod.Parse(EtcdManifest.Write(_topology, member))!).Length > 0),
            Log = host.Etcd.MayRun ? await new UnhealthyReasons(_hosts).LogAsync(_topology, member, cancellationToken, maxAge) : "",
            StartFailure = host.Etcd is { HasExited: true, Data.Owner: EtcdDataOwner.None }
                ? (await new UnhealthyReasons(_hosts).StartAsync(_topology, member, cancellationToken))?.Cause
                : null,
            Position = _details[member.Name].DatabaseSize is null ? null
                : await HostDatabase.PositionAsync(_hosts, member, HostDatabase.PathOf(_topology), cancellationToken),
        };

        // The search can read the whole database, so it comes last.
        if (_details[member.Name].Position is not null)
        {
            HostSession session = await _hosts.OpenAsync(member, cancellationToken);
            bool? hasKey = await session.QueryAsync(HostDatabase.HasUidKeyQuery(_topology), cancellationToken);
            _details[member.Name] = _details[member.Name] with { HasUidKey = hasKey };
        }

        return true;
    }

    // A healthy follower is connected to the leader, but may be cut off from the other followers. etcd's metric etcd_network_active_peers
    // is not used, because etcd 3.5 keeps reporting a peer as active if the packets are dropped.
    private async Task<PeerLink[]> CheckLinksAsync(StatusFacts facts, CancellationToken cancellationToken)
    {
        if (facts.Quorum.Members.FirstOrDefault(m => m.IsLeader)?.Member is not { } leader)
        {
            return [];
        }

        EtcdMember[] followers = [.. facts.OwnHosts.Select(host => host.Member).Where(m => m != leader && facts.IsHealthy(m))];
        await using EtcdClusterClient tunneled = NewClient(EtcdRoute.Ssh);
        return await Task.WhenAll(followers.SelectMany((one, i) => followers.Skip(i + 1).Select(
            async other => new PeerLink(one, other, await ReachesAsync(one, other) ? true : await RecheckAsync(one, other)))));

        // If a follower cannot reach the leader either, the test is at fault: the host may forbid SSH tunnels.
        async Task<bool?> RecheckAsync(EtcdMember one, EtcdMember other)
            => await Task.WhenAll(ReachesAsync(other, one), ReachesAsync(one, leader), ReachesAsync(other, leader)) switch
            {
                [true, ..] => true,
                [_, true, true] => false,
                _ => null,
            };

        async Task<bool> ReachesAsync(EtcdMember from, EtcdMember to)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(HealthProbe.DirectTimeout);
            return await OrAsync(tunneled.CanReachPeerAsync(_topology, from, to, limit.Token), _ => false);
        }
    }

    // Compares the data of the healthy members, unless they run different etcd versions, which compute different hashes.
    private Task<IReadOnlyList<EtcdDataComparison>> CompareAsync(StatusFacts facts, CancellationToken cancellationToken)
        => !facts.HasQuorum || !facts.View.HasOneVersion
            ? Task.FromResult<IReadOnlyList<EtcdDataComparison>>([])
            : OrAsync(
                DataComparison.CompareAsync(_etcd, facts.View, cancellationToken),
                error => [.. facts.Quorum.Members.Select(m => new EtcdDataComparison
                {
                    Topology = _topology,
                    Member = m.Member,
                    Name = m.Name,
                    State = EtcdDataState.Unknown,
                    Reason = Describe(error, _options.Timeout),
                })]);

    // Reads the status of the backup timers on the hosts. The hosts are queried even if the topology has no backup schedule, because older
    // EtcdHa versions installed backup timers without recording them in the topology.
    private async Task<EtcdBackupSchedule?> ScheduleAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(_options.HostTimeout);
        EtcdBackupSchedule schedule = await BackupSchedule.ObserveAsync(_topology, _hosts, _clock, cancellationToken, limit.Token);
        return _topology.BackupSchedule is not null || schedule.Interval is not null ? schedule : null;
    }
}
