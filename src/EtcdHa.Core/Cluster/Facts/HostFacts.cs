using System.Collections.Immutable;
using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>What a guard may know about one host. <see cref="FactParts"/> names the parts that are read only on request.</summary>
/// <param name="Certificates">The CA certificate and the leaf certificates on the host, by file name without extension, such as
/// <c>etcd/server</c>.</param>
/// <param name="Operations">The unfinished operations that are recorded on the host.</param>
internal partial record HostFacts(
    EtcdMember Member, string HostName, HostEtcd Etcd, IReadOnlyDictionary<string, PlacedCertificate> Certificates, RestoreRecord? Restore,
    IReadOnlyList<OperationRecord> Operations)
{
    /// <summary>The response that these facts were parsed from, so that a later query need not repeat it.</summary>
    public HostAnswer? Answer { get; init; }

    public AppliedSettings AppliedSettings { get; init; } = AppliedSettings.None;

    public IReadOnlyList<ClusterRecord> Records { get; init; } = [];

    public IReadOnlyList<ScheduledBackup> Backups { get; init; } = [];

    public IReadOnlyList<OtherDatabase> OtherDatabases { get; init; } = [];

    /// <summary>The databases that the status has verified, by their paths.</summary>
    public IReadOnlyDictionary<string, VerifiedDatabase> Verified { get; init; } = ImmutableDictionary<string, VerifiedDatabase>.Empty;

    /// <summary>The free space on the file system of the data directory, in bytes; null if it could not be measured.</summary>
    public long? FreeBytes { get; init; }

    public DataDirectoryState Data { get; init; } = new("", Exists: false, HasMember: false, Metadata: null, WrittenAt: null);

    public UnitState? KubeletUnit { get; init; }

    public KubeletFacts? Kubelet { get; init; }

    /// <summary>The size of the files that an unfinished restore has written, in bytes. Another attempt replaces them.</summary>
    public long RestoreBytes { get; init; }

    /// <summary>Whether etcd's log shows that etcd panics on the data. A restore reads this instead of <see cref="Log"/>.</summary>
    public bool LogsDamage { get; init; }

    /// <summary>Whether etcd panics on the data. The kubelet deletes the log of a member that a restore has stopped.</summary>
    public bool IsDamaged => LogsDamage || EtcdLog.ReportsDamage(Log)
        || (Restore is { WasDamaged: true } && !Etcd.MayRun && !IsRestoredBy(Restore));

    /// <summary>
    /// etcd commits its database every 100 ms, and when it is stopped. After a crash, only its next start applies the rest.
    /// </summary>
    public bool MayHaveUnsavedWrites => !Etcd.IsRunning;

    /// <summary>
    /// Whether the node of a stacked member has neither etcd, nor its data, nor an API server that uses a local etcd. kubeadm reset and a
    /// migration leave a node like that. It must not get a member again.
    /// </summary>
    public bool HasLeftControlPlane { get; init; }

    /// <summary>The last errors in etcd's log. Requested for an unhealthy member whose etcd runs, or should run.</summary>
    public Fact<string> LogErrors { get; init; } = new NotRequested();

    /// <summary>Empty if the log has no error, or was not read. So it can show a fault, but never rule one out.</summary>
    public string Log => LogErrors switch
    {
        string errors => errors,
        NotRequested or Failed => "",
    };

    /// <summary>Read only if systemd manages the cluster; null if unknown.</summary>
    public EtcdUnit? Unit { get; init; }

    /// <summary>The settings with which <see cref="Unit"/> would start etcd; null if unknown.</summary>
    public EtcdCommandLine? UnitSettings { get; init; }

    /// <summary>Requested for an unhealthy member, for a restore, and for the member whose member list others dispute.</summary>
    public Fact<DatabaseSummary> Database { get; init; } = new NotRequested();

    /// <summary>A value is null if it is unknown. <see cref="Database"/> says whether the pages are damaged, or were not read.</summary>
    public DatabaseSummary Summary => Database switch
    {
        DatabaseSummary summary => summary,
        NotRequested or Failed => DatabaseSummary.Unknown,
    };

    /// <summary>The revision and Raft index of the database; null if unknown.</summary>
    public DataPosition? Position => Summary.Position;

    /// <summary>The member list in the database; null if unknown.</summary>
    public StoredMembers? StoredMembers => Summary.Members;

    /// <summary>Whether the database has the cluster's UID key. Read only for an unhealthy member; null if unknown.</summary>
    public bool? HasUidKey { get; init; }

    /// <inheritdoc cref="ApiServerFacts.IsInstalledQuery"/>
    public bool HasApiServer { get; init; }

    /// <summary>Read only for a stacked member.</summary>
    public KubeadmNode? Node { get; init; }

    public ClusterIdentity Identity
        => ClusterIdentity.FromHost(ClusterId, Records, Ca, Certificates.GetValueOrDefault(KubeadmCertificates.PeerName));

    /// <summary>The text of the host's kubeadmcfg.yaml; null if it has none, or if the topology lists it as unmanaged.</summary>
    public string? KubeadmConfig { get; init; }

    /// <summary>The text of a kubeadmcfg.yaml that EtcdHa does not keep up to date; null if there is none.</summary>
    public string? UnmanagedKubeadmConfig { get; init; }

    /// <summary>The settings of the running etcd and of its next start, as far as they are known. They can differ.</summary>
    public IEnumerable<EtcdCommandLine> AllSettings
        => new[] { Etcd.Settings, Etcd.NextStart, UnitSettings }.OfType<EtcdCommandLine>().Distinct();

    /// <summary>
    /// The members in every initial-cluster setting on the host. No source replaces another: EtcdHa updates only kubeadmcfg.yaml, and an
    /// operator who adds a member by hand may update only the manifest.
    /// </summary>
    public IEnumerable<EtcdClusterMember> KnownMembers
    {
        get
        {
            IEnumerable<string> entries = InitialClusterEntry().Matches(KubeadmConfig ?? UnmanagedKubeadmConfig ?? "").Select(m => m.Value);
            return InitialClusterFlag.Parse(string.Join(',', entries)).Concat(AllSettings.SelectMany(InitialClusterFlag.MembersOf))
                .DistinctBy(member => string.Join(',', member.PeerUrls));
        }
    }

    /// <summary>Whether etcd is running, has a manifest, or was stopped with Stop-EtcdMember.</summary>
    public bool IsInstalled => Etcd.MayRun || Etcd.Stopped is not null;

    /// <summary>The cluster ID in etcd's write-ahead log on the host; null if the host has no readable etcd data.</summary>
    public string? ClusterId => Etcd.DataIds is { } ids ? EtcdIds.Hex(ids.ClusterId) : null;

    /// <summary>The member ID in etcd's write-ahead log on the host; null if the host has no readable etcd data.</summary>
    public string? MemberId => Etcd.DataIds is { } ids ? EtcdIds.Hex(ids.MemberId) : null;

    public PlacedCertificate? Ca => Certificates.GetValueOrDefault(KubeadmCertificates.CaName);

    /// <summary>The etcd version in the manifest; null unless the member is running or was stopped with Stop-EtcdMember.</summary>
    public Version? Version => (Etcd.IsRunning ? Etcd.Manifest : Etcd.Stopped) is null ? null : Etcd.ManifestVersion;

    /// <summary>Checks whether a restore has put the host's data in place.</summary>
    /// <param name="restore">The restore's record on any host; null if there is none.</param>
    public bool IsRestoredBy(RestoreRecord? restore) => restore is not null && restore.HasReplacedDataOf(Etcd);

    /// <summary>Returns null if the member's own database was not verified.</summary>
    public VerifiedDatabase? VerifiedOwn(EtcdTopology topology) => Verified.GetValueOrDefault(HostDatabase.PathOf(topology));

    public OperationRecord? Recorded(OperationKind kind) => Operations.FirstOrDefault(record => record.Kind == kind);

    public static HostQuery<HostFacts> Query(EtcdTopology topology, EtcdMember member, FactParts parts = FactParts.Hosts)
    {
        HostQuery<HostEtcd> etcd = HostEtcd.Query(topology, member);
        HostQuery<RestoreRecord?> restore = RestoreRecord.Query(topology, member);
        HostQuery<IReadOnlyDictionary<string, PlacedCertificate>> certificates = PlacedCertificate.Query(
            KubeadmCertificates.LeafNames.Append(KubeadmCertificates.CaName), file => member.PathOf(topology, file));
        HostQuery<AppliedSettings> decisions = AppliedSettings.Query(topology, member);
        HostQuery<IReadOnlyDictionary<string, string>> texts = InstallFacts.TextsOf([MemberItems.KubeadmConfigPath]);
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(topology, member);
        HostQuery<DiskSpace?> free = If(FactParts.DiskSpace, DiskSpace.Query(topology.DataDir));
        HostQuery<KubeletFacts?> kubelet = If(FactParts.Kubelet, KubeletFacts.Query);
        HostQuery<long> restoreBytes = If(FactParts.DiskSpace, RestoreRecord.SizeQuery(topology));
        HostQuery<bool> damage = If(FactParts.Damage, EtcdLog.DamageQuery(topology, member));
        HostQuery<EtcdUnit?> unit = topology.ManagedBy == EtcdManager.Systemd ? EtcdUnit.Query(etcd) : new("", _ => null);
        HostQuery<bool> isStacked = topology.ManagedBy == EtcdManager.Kubeadm
            ? StoppedControlPlane.IsStackedQuery(member)
            : new("", _ => true);
        HostKind kind = HostKind.Of(topology);
        HostQuery<IReadOnlyDictionary<string, EtcdCommandLine>?> units = StoppedService.AllQuery.If(!kind.HasStaticPod);
        HostQuery<KubeadmNode?> node =
            If(FactParts.Nodes, KubeadmNode.Query(topology.CertificatesDir), kind == HostKind.KubernetesNode);
        HostQuery<IReadOnlyList<OtherDatabase>?> databases = If(FactParts.Copies, OtherDatabase.Query(topology, member));
        bool isConfigManaged = !topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.KubeadmConfig);
        return new("", Read)
        {
            Needs =
            [
                etcd, certificates, restore, OperationRecord.Query, decisions, texts, ClusterRecord.Query, ScheduledBackup.Query, data,
                free, kubelet, restoreBytes, damage, unit, isStacked, node, databases, ApiServerFacts.IsInstalledQuery, units,
            ],
        };

        HostQuery<T?> If<T>(FactParts part, HostQuery<T> query, bool applies = true) => query.If(applies && parts.HasFlag(part));

        // An unfinished restore or repair has moved the manifest and the data away itself.
        bool HasLeft(HostAnswer answer) => !answer.Of(isStacked)
            && answer.Of(etcd) is { MayRun: false, Stopped: null, DataIds: null, ReadFailure: null }
            && answer.Of(restore) is null && !answer.Of(OperationRecord.Query).OfType<MemberChangeRecord>().Any();

        HostFacts Read(HostAnswer answer)
            => new(member, answer.Host, answer.Of(etcd), answer.Of(certificates), answer.Of(restore), answer.Of(OperationRecord.Query))
            {
                Answer = answer,
                AppliedSettings = answer.Of(decisions),
                Data = answer.Of(data),
                FreeBytes = answer.Of(free)?.FreeBytes,
                KubeletUnit = answer.State.Units[MemberItems.KubeletUnit],
                Kubelet = answer.Of(kubelet),
                RestoreBytes = answer.Of(restoreBytes),
                LogsDamage = answer.Of(damage),
                Unit = answer.Of(unit),
                UnitSettings = answer.Of(units)?.GetValueOrDefault(answer.Of(unit)?.Name ?? ""),
                OtherDatabases = answer.Of(databases) ?? [],
                HasApiServer = answer.Of(ApiServerFacts.IsInstalledQuery),
                Node = answer.Of(node),
                HasLeftControlPlane = HasLeft(answer),
                Records = answer.Of(ClusterRecord.Query),
                Backups = answer.Of(ScheduledBackup.Query),
                KubeadmConfig = isConfigManaged ? answer.Of(texts).GetValueOrDefault(MemberItems.KubeadmConfigPath) : null,
                UnmanagedKubeadmConfig = isConfigManaged ? null : answer.Of(texts).GetValueOrDefault(MemberItems.KubeadmConfigPath),
            };
    }

    [GeneratedRegex(@"[a-z0-9][a-z0-9.-]*=https://[A-Za-z0-9.:\[\]-]+")]
    private static partial Regex InitialClusterEntry();
}
