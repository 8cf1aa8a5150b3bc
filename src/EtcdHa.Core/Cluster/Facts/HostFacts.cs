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

/// <summary>One host in the <see cref="ClusterFacts"/>. A part that was not requested is null or empty.</summary>
/// <param name="Certificates">The CA certificate and the leaf certificates on the host, by file name without extension, such as
/// <c>etcd/server</c>.</param>
/// <param name="Operations">The unfinished operations that are recorded on the host.</param>
internal sealed partial record HostFacts(
    EtcdMember Member, string HostName, HostEtcd Etcd, IReadOnlyDictionary<string, PlacedCertificate> Certificates, RestoreRecord? Restore,
    IReadOnlyList<OperationRecord> Operations)
{
    /// <summary>The response that these facts were parsed from, so that a later query need not repeat it.</summary>
    public HostAnswer? Answer { get; init; }

    public AppliedSettings AppliedSettings { get; init; } = AppliedSettings.None;

    public IReadOnlyList<ClusterRecord> Records { get; init; } = [];

    public IReadOnlyList<ScheduledBackup> Backups { get; init; } = [];

    /// <summary>Why <see cref="Records"/> or <see cref="Backups"/> may be incomplete.</summary>
    public IReadOnlyList<ReadFailure> ReadFailures { get; init; } = [];

    public IReadOnlyList<OtherDatabase> OtherDatabases { get; init; } = [];

    /// <summary>The databases that the status has verified, by their paths.</summary>
    public IReadOnlyDictionary<string, VerifiedDatabase> Verified { get; init; } = ImmutableDictionary<string, VerifiedDatabase>.Empty;

    public IReadOnlyList<LostHost> LostHosts { get; init; } = [];

    /// <summary>The free space on the file system of the data directory, in bytes; null if it could not be measured.</summary>
    public long? FreeBytes { get; init; }

    public DataDirectoryState Data { get; init; } = new("", Exists: false, HasMember: false, Metadata: null, WrittenAt: null);

    public BackupTimerState? BackupTimer { get; init; }

    public UnitState? KubeletUnit { get; init; }

    public KubeletFacts? Kubelet { get; init; }

    public string? OperatingSystem { get; init; }

    public string? Kernel { get; init; }

    /// <summary>The runtime version that crictl reports. crictl does not say which runtime it has queried.</summary>
    public string? CriVersion { get; init; }

    /// <summary>The digest of the manifest's image, and the tool that reported it; null if unknown.</summary>
    public (string Digest, string Tool)? ImageDigest { get; init; }

    /// <summary>The member's files, compared with the topology and the staging folder. Empty if another tool manages the member.</summary>
    public IReadOnlyList<EtcdFileCheck> FileChecks { get; init; } = [];

    /// <summary>The image in the member's manifest; null if the host has no readable manifest.</summary>
    public string? Image => Etcd.Manifest is { } manifest ? ManifestDifference.ImageOf(manifest) : null;

    /// <summary>Those of the member's <see cref="RemovalPaths"/> that exist.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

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

    /// <summary>Whether a restore has stopped the Kubernetes components of a stacked member's node.</summary>
    public bool IsControlPlaneStopped { get; init; }

    /// <summary>
    /// Whether the node of a stacked member has neither etcd, nor its data, nor an API server that uses a local etcd. kubeadm reset and a
    /// migration leave a node like that. It must not get a member again.
    /// </summary>
    public bool HasLeftControlPlane { get; init; }

    /// <summary>The certificate and key files that the manifest refers to; empty if the host has no manifest.</summary>
    public IReadOnlyList<EtcdCertificateStatus> CertificateFiles { get; init; } = [];

    /// <summary>Whether etcd is not running, and its manifest is invalid or differs from the one that the topology describes.</summary>
    public bool HasExitedWithEditedManifest { get; init; }

    /// <summary>The last error in etcd's log. Read only for an unhealthy member.</summary>
    public string Log { get; init; } = "";

    /// <summary>Null if it was not requested, or could not be read.</summary>
    public RecentLog? RecentLog { get; init; }

    /// <inheritdoc cref="MovedManifest.Query"/>
    public MovedManifest? MovedManifest { get; init; }

    /// <summary>The member's kubeadm configuration; null if none was found, or if EtcdHa keeps it up to date.</summary>
    public KubeadmFile? KubeadmFile { get; init; }

    /// <inheritdoc cref="KubernetesNode.OverridingDropInQuery"/>
    public string? OverridingDropIn { get; init; }

    /// <summary>Read only if systemd manages the cluster; null if unknown.</summary>
    public EtcdUnit? Unit { get; init; }

    /// <summary>The settings with which <see cref="Unit"/> would start etcd; null if unknown.</summary>
    public EtcdCommandLine? UnitSettings { get; init; }

    public EtcdUnit? StoppedUnit => IsInstalled ? null : Unit;

    /// <summary>The revision and Raft index of the database. Read only for an unhealthy member; null if it is unreadable.</summary>
    public DataPosition? Position { get; init; }

    /// <summary>The bytes that count toward the quota. Read only for an unhealthy member or a survivor; null if unknown.</summary>
    public long? UsedBytes { get; init; }

    /// <summary>The oldest minor version of etcd that can run the data. Read like <see cref="UsedBytes"/>; null if unknown.</summary>
    public int? DataMinor { get; init; }

    /// <summary>The member list in the database; null if it is unreadable. Read for a healthy member only if others dispute it.</summary>
    public StoredMembers? StoredMembers { get; init; }

    /// <summary>Whether the database has the cluster's UID key. Read only for an unhealthy member; null if unknown.</summary>
    public bool? HasUidKey { get; init; }

    /// <summary>
    /// Whether etcd accepts TCP connections from its own host, but completes no TLS handshake. etcd behaves like this from its start until
    /// it first has a quorum, and when it hangs. A handshake from the workstation does not count, because a network fault can make it time
    /// out too.
    /// </summary>
    public bool IsAwaitingFirstQuorum { get; init; }

    public IReadOnlyList<OtherManifest> OtherEtcdManifests { get; init; } = [];

    /// <inheritdoc cref="ApiServerFacts.IsInstalledQuery"/>
    public bool HasApiServer { get; init; }

    /// <summary>Read only for a stacked member.</summary>
    public KubeadmNode? Node { get; init; }

    /// <summary>The command that holds the host's lock; null if the host is not locked.</summary>
    public EtcdRunJournal? LockHolder { get; init; }

    /// <inheritdoc cref="HostRuns.HasInstallation"/>
    public bool HasInstallationRun { get; init; }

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

    /// <summary>Returns the data directory of the unit's next start if it is not the one in use; otherwise null.</summary>
    public string? OtherDirectoryOfUnit(EtcdTopology topology)
    {
        // Each service can have its own directory, so that of the topology counts only if it has data.
        string? stored = ClusterId is null ? null : topology.DataDir;
        string? present = Etcd.Own is [var running, ..] ? running.Settings["data-dir"] : stored;
        if (UnitSettings?["data-dir"] is not ['/', ..] next || present is not ['/', ..])
        {
            return null;
        }

        return PodVolumes.Normalize(next) == PodVolumes.Normalize(present) ? null : next;
    }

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
        HostQuery<EtcdRunJournal?> holder = If(FactParts.Faults, HostRuns.Holder);
        HostQuery<bool> installation = If(FactParts.Faults, HostRuns.HasInstallation);
        HostQuery<BackupTimerState?> timer = If(FactParts.BackupSchedule, BackupTimerState.Query(topology, member));
        HostQuery<KubeletFacts?> kubelet = If(FactParts.Kubelet, KubeletFacts.Query);
        HostQuery<IReadOnlyList<string>?> files = If(FactParts.Files, RemovalPaths.Of(topology, member).ExistingQuery);
        HostQuery<long> restoreBytes = If(FactParts.DiskSpace, RestoreRecord.SizeQuery(topology));
        HostQuery<bool> damage = If(FactParts.Restore, EtcdLog.DamageQuery(topology, member));
        HostQuery<EtcdUnit?> unit = topology.ManagedBy == EtcdManager.Systemd ? EtcdUnit.Query(etcd) : new("", _ => null);
        HostQuery<bool> isStacked = topology.ManagedBy == EtcdManager.Kubeadm
            ? StoppedControlPlane.IsStackedQuery(member)
            : new("", _ => true);
        HostQuery<bool> isStopped = StoppedControlPlane.ForStackedRestore.IsStoppedQuery;
        HostKind kind = HostKind.Of(topology);
        HostQuery<ManifestFolder?> folder = If(FactParts.Causes, ManifestFolder.Query, kind.HasStaticPod);
        HostQuery<IReadOnlyDictionary<string, EtcdCommandLine>?> units = If(FactParts.None, StoppedService.AllQuery, !kind.HasStaticPod);
        HostQuery<KubeadmNode?> node =
            If(FactParts.Faults, KubeadmNode.Query(topology.CertificatesDir), kind == HostKind.KubernetesNode);
        HostQuery<IReadOnlyList<OtherDatabase>?> databases = If(FactParts.Copies, OtherDatabase.Query(topology, member));
        HostQuery<IReadOnlyList<LostHost>?> lost = If(FactParts.Peers, LostHost.Query);
        HostQuery<RecentLog?> recent = If(FactParts.RecentLog, RecentLog.Query(topology, member));
        HostQuery<MovedManifest?> moved = If(FactParts.Causes, MovedManifest.Query, kind.HasStaticPod);
        HostQuery<string?> dropIn = If(FactParts.Causes, KubernetesNode.OverridingDropInQuery, kind.HasStaticPod);
        bool isConfigManaged = !topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.KubeadmConfig);
        HostQuery<IReadOnlyList<KubeadmFile>?> configs =
            If(FactParts.Causes, KubeadmFile.Query, kind == HostKind.KubernetesNode || !isConfigManaged);
        return new("", Read)
        {
            Needs =
            [
                etcd, certificates, restore, OperationRecord.Query, decisions, texts, ClusterRecord.Query, ScheduledBackup.Query, data,
                free, holder, timer, kubelet, files, restoreBytes, damage, isStopped, unit, isStacked, folder, node, databases, lost,
                ApiServerFacts.IsInstalledQuery, recent, moved, configs, dropIn, units, installation,
            ],
        };

        HostQuery<T?> If<T>(FactParts part, HostQuery<T> query, bool applies = true)
            => applies && parts.HasFlag(part) ? new("", answer => answer.Of(query)) { Needs = [query] } : new("", _ => default);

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
                LockHolder = answer.Of(holder),
                HasInstallationRun = answer.Of(installation),
                BackupTimer = answer.Of(timer),
                KubeletUnit = answer.State.Units[MemberItems.KubeletUnit],
                Kubelet = answer.Of(kubelet),
                Files = answer.Of(files) ?? [],
                RestoreBytes = answer.Of(restoreBytes),
                LogsDamage = answer.Of(damage),
                Unit = answer.Of(unit),
                UnitSettings = answer.Of(units)?.GetValueOrDefault(answer.Of(unit)?.Name ?? ""),
                OtherEtcdManifests = answer.Of(folder)?.OtherEtcds ?? [],
                OtherDatabases = answer.Of(databases) ?? [],
                LostHosts = answer.Of(lost) ?? [],
                HasApiServer = answer.Of(ApiServerFacts.IsInstalledQuery),
                RecentLog = answer.Of(recent),
                MovedManifest = answer.Of(moved),
                OverridingDropIn = answer.Of(dropIn),
                KubeadmFile = KubeadmFile.Choose(answer.Of(configs) ?? [], member.Name, member.Address),
                Node = answer.Of(node),
                HasLeftControlPlane = HasLeft(answer),
                IsControlPlaneStopped = answer.Of(isStopped),
                Records = answer.Of(ClusterRecord.Query),
                Backups = answer.Of(ScheduledBackup.Query),
                ReadFailures = [.. ReadFailure.In(ClusterRecord.Folder, answer), .. ReadFailure.In(BackupScript.Folder, answer)],
                KubeadmConfig = isConfigManaged ? answer.Of(texts).GetValueOrDefault(MemberItems.KubeadmConfigPath) : null,
                UnmanagedKubeadmConfig = isConfigManaged ? null : answer.Of(texts).GetValueOrDefault(MemberItems.KubeadmConfigPath),
            };
    }

    [GeneratedRegex(@"[a-z0-9][a-z0-9.-]*=https://[A-Za-z0-9.:\[\]-]+")]
    private static partial Regex InitialClusterEntry();
}
