using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Maintenance;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Collect;

/// <summary>Collects the <see cref="StatusFacts"/>: the facts of the guards, and its own while it waits for those.</summary>
internal sealed class StatusCollector(ClusterContext context, EtcdClusterClient etcd, EtcdRoute route, StatusOptions options)
{
    private EtcdTopology Topology => context.Topology;

    private FactLimits Limits => options.Limits;

    private bool Diagnoses => options.Depth >= StatusDepth.Diagnosis;

    private DriftReader? Drift { get; } = options.ReadsHosts(StatusDepth.Detailed) ? new(context) : null;

    private HostExaminer Examiner => field ??= new(Topology, options, Drift, context.Clock);

    private FactCollector Collector => field ??= new(
        Topology, context.StagingPath, context.Hosts, etcd,
        new(options.ThrottleLimit ?? Topology.Members.Count)
        {
            Limits = Limits,
            ReadHost = Examiner.ReadAsync,
            CheckSlowAgain = (rows, cancellationToken) => etcd.CheckSlowAgainAsync(Topology, rows, Limits.SlowMember, cancellationToken),
        },
        context.Clock);

    /// <param name="resolved">Becomes <see cref="ClusterFacts.Topology"/>.</param>
    /// <param name="mismatch">Null unless the topology and the staging folder disagree.</param>
    public async Task<StatusFacts> ReadAsync(EtcdTopology resolved, EtcdHaException? mismatch, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limits.Cutoff);
        StatusFacts facts = await CollectAsync(resolved, limit.Token) with { StagingError = mismatch };
        cancellationToken.ThrowIfCancellationRequested();
        facts = await AddMeasurementsAsync(facts, limit.Token);
        facts = Drift is null ? facts : await Drift.CompleteAsync(facts, limit.Token);
        facts = Diagnoses ? await AddCopiesAsync(facts, limit.Token) : facts;
        return facts with { IsCutOff = limit.IsCancellationRequested };
    }

    private FactParts Parts()
    {
        FactParts parts = FactParts.Hosts | FactParts.Quorum | FactParts.Comparison | FactParts.Faults | FactParts.Nodes;
        if (Diagnoses)
        {
            parts |= FactParts.UidKeys | FactParts.Unreachable | FactParts.DiskSpace | FactParts.Copies;
        }

        if (options.Depth == StatusDepth.Detailed)
        {
            parts |= FactParts.Kubelet;
        }

        return options.SkipsHosts ? parts & ~FactParts.Hosts : parts;
    }

    // Each query starts as soon as the facts that it needs have arrived, so that all their waits overlap.
    private async Task<StatusFacts> CollectAsync(EtcdTopology resolved, CancellationToken cancellationToken)
    {
        await using ControlPlaneReader apiServers = new(context, Limits);
        FactStages stages = Collector.Begin(resolved, Topology.Members, Parts(), cancellationToken);
        Task<PeerPorts> ports = ReadPeerPortsAsync(stages.Health, cancellationToken);
        Task<StatusFacts> queried = AsStatusAsync(stages.Queried);
        Task<ControlPlaneFacts> controlPlane = options.ReadsHosts(StatusDepth.Status)
            ? apiServers.ReadAsync(queried, cancellationToken)
            : Task.FromResult(new ControlPlaneFacts([], new NotRequested()));
        Task<StatusFacts> diagnosed = DiagnoseAsync(stages, queried, ports, cancellationToken);
        LostHost[] returned = Diagnoses
            ? await new LostHostProbe(Topology, etcd).ReturnedAsync(await AsStatusAsync(stages.Inspected), diagnosed, cancellationToken)
            : [];

        StatusFacts facts = await diagnosed;
        return facts with
        {
            Hosts = [.. facts.Hosts.Select(host => Examiner.Judge(facts, host))],
            ReturnedHosts = returned,
            ControlPlane = (await controlPlane).Hosts,
            Kubernetes = (await controlPlane).Kubernetes,
            Schedule = options.ReadsHosts(StatusDepth.Status) ? BackupSchedule.Of(facts, m => facts.HostOf(m)?.BackupTimer) : null,
            Tunneled = [.. Topology.Members.Where(IsTunneled)],
            Backups = options.Backups,
            BackupFolder = options.BackupFolder,
            Snapshots = options.Snapshots,
            Timeout = Limits.Cluster,
            IsDetailed = Drift is not null,
        };

        static async Task<StatusFacts> AsStatusAsync(Task<ClusterFacts> stage) => new(await stage);
    }

    // Searches for the causes and tests the network, while the collector reads the rest of the guards' facts.
    private async Task<StatusFacts> DiagnoseAsync(
        FactStages stages, Task<StatusFacts> querying, Task<PeerPorts> ports, CancellationToken cancellationToken)
    {
        HostDelays delays = new(await stages.Inspections, context.Hosts, Limits);
        StatusFacts queried = await querying;
        Task<FoundCauses> causes = options.ReadsHosts(StatusDepth.Diagnosis)
            ? new CauseReader(queried, stages.Complete, context.Hosts, context.Clock).ReadAsync(cancellationToken)
            : Task.FromResult(FoundCauses.None);
        PeerChecks? peers = Diagnoses ? new(queried, etcd, Limits.Peer) : null;
        Task<string[]> listening = peers?.ListeningUnlistedAsync(cancellationToken) ?? Task.FromResult<string[]>([]);
        Task<PeerUrlCheck[]> peerUrls = peers?.PeerUrlsAsync(cancellationToken) ?? Task.FromResult<PeerUrlCheck[]>([]);
        Task<PeerLink[]> links = peers?.LinksAsync(cancellationToken) ?? Task.FromResult<PeerLink[]>([]);
        return new(await stages.Complete)
        {
            TimedOutHosts = delays.TimedOut,
            SlowHosts = delays.Slow(queried.View),
            HaveAllProxiesFailed = delays.BehindFailedProxy == Topology.Members.Count,
            ForcingNewCluster = (await ports).ForcingNewCluster,
            CertificateNotAfter = await FirstExpiryAsync(queried, (await ports).NotAfter),
            Links = await links,
            PeerUrls = await peerUrls,
            ListeningUnlisted = await listening,
            Causes = await causes,
        };
    }

    // These checks hang if a firewall drops traffic. Once the members have answered, they get only a little more time.
    private async Task<PeerPorts> ReadPeerPortsAsync(Task health, CancellationToken cancellationToken)
    {
        if (!Diagnoses)
        {
            return new([], NotAfter: null);
        }

        using var optional = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<IReadOnlyList<EtcdMember>> forcing = FactLimits.OrAsync(etcd.ForcingNewClusterAsync(Topology, optional.Token), _ => []);
        Task<DateTimeOffset?> expiry = FactLimits.OrAsync(etcd.EarliestPeerExpiryAsync(Topology, optional.Token), _ => null);
        await health.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        optional.CancelAfter(Limits.Member / 4);
        return new(await forcing, await expiry);
    }

    // The CA alone says nothing about the members' certificates, which expire years earlier.
    private async Task<DateTimeOffset?> FirstExpiryAsync(StatusFacts facts, DateTimeOffset? peers)
    {
        if (peers is null && facts.Health.All(row => row.CertificateNotAfter is null))
        {
            return null;
        }

        return new[] { peers, await FactLimits.OrAsync(etcd.CaExpiryAsync(Topology, CancellationToken.None), _ => null) }.Min();
    }

    private bool IsTunneled(EtcdMember member) => route.Tunneled.ContainsKey(new Uri(member.ClientUrl(Topology)).Authority);

    private async Task<StatusFacts> AddMeasurementsAsync(StatusFacts facts, CancellationToken cancellationToken)
    {
        if (RecentLogs.MembersToMeasure(facts) is not [_, ..] slow)
        {
            return facts;
        }

        var measuring = ClusterMeasurement.RunAsync(
            Topology, slow, context.Hosts, etcd, TimeSpan.Zero, (_, _) => { }, context.Clock, cancellationToken);
        return facts with { Measurements = await FactLimits.OrAsync(measuring, _ => []) };
    }

    // Reading takes time. It is needed if the operator may have to choose, or if no backup of EtcdHa or UID key could show a loss.
    private async Task<StatusFacts> AddCopiesAsync(StatusFacts facts, CancellationToken cancellationToken)
    {
        string[] files = [.. options.OtherFiles];
        bool readsAll = facts.IsDetailed || facts.IsDataInQuestion;
        facts = facts with { UnusableFiles = CopyReader.List(facts, files) };
        if (readsAll || facts.Data.IsUnmarked)
        {
            facts = await FactLimits.OrAsync(CopyReader.WithDatabasesAsync(facts, context.Hosts, IsWanted, cancellationToken), _ => facts);
        }

        facts = await new DamageCheck(facts, context.Hosts).RunAsync(Limits.SlowMember, cancellationToken);
        if (readsAll || facts.Data.IsUnmarked || options.Backups is [])
        {
            Task<StatusFacts> reading = Task.Run(() => CopyReader.WithFiles(facts, files, readsAll, cancellationToken), cancellationToken);
            facts = await FactLimits.OrAsync(reading, _ => facts);
        }

        bool countsKeys = facts.Served is NotRequested && (facts.IsDetailed || facts.IsDataInQuestion);
        return countsKeys ? facts with { Served = await Collector.CountKeysAsync(facts, cancellationToken) } : facts;

        bool IsWanted(OtherDatabase database) => readsAll || !OtherDatabase.IsLeftOnPurpose(database.Path);
    }

    /// <param name="NotAfter">The earliest expiry of the certificates on the peer ports; null if no member has answered.</param>
    private sealed record PeerPorts(IReadOnlyList<EtcdMember> ForcingNewCluster, DateTimeOffset? NotAfter);
}
