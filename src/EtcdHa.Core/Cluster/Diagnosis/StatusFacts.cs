using System.Runtime.CompilerServices;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>The facts about a host that the diagnosis needs in addition to <see cref="InspectedHost"/>.</summary>
internal sealed record HostDetails
{
    /// <summary>The free space on the file system of the data directory, in bytes; null if it could not be measured.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>The size of etcd's database file, in bytes; null if the file does not exist.</summary>
    public long? DatabaseSize { get; init; }

    /// <summary>The last write time of the write-ahead log, by the host's clock.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    /// <summary>The certificate and key files that the manifest refers to; empty if the host has no manifest.</summary>
    public IReadOnlyList<EtcdCertificateStatus> CertificateFiles { get; init; } = [];

    /// <summary>Whether etcd is not running, and its manifest is invalid or differs from the one that the topology describes.</summary>
    public bool HasExitedWithEditedManifest { get; init; }

    /// <summary>The last error in etcd's log. Read only for an unhealthy member.</summary>
    public string Log { get; init; } = "";

    /// <summary>Why etcd does not start. Read only if the host has a manifest but neither a process nor data; null if unknown.</summary>
    public EtcdHostException? StartFailure { get; init; }

    /// <summary>The revision and Raft index of the database. Read only for an unhealthy member; null if it is unreadable.</summary>
    public DataPosition? Position { get; init; }

    /// <summary>Whether the database has the cluster's UID key. Read only for an unhealthy member; null if unknown.</summary>
    public bool? HasUidKey { get; init; }

    /// <summary>
    /// Whether etcd accepts TCP connections from its own host, but completes no TLS handshake. etcd behaves like this from its start until
    /// it first has a quorum, and when it hangs. A handshake from the workstation does not count, because a network fault can make it time
    /// out too.
    /// </summary>
    public bool IsAwaitingFirstQuorum { get; init; }

    /// <summary>The command that holds the host's lock; null if the host is not locked.</summary>
    public EtcdRunJournal? LockHolder { get; init; }
}

/// <summary>The certificates that the API server on one control plane host uses for etcd.</summary>
/// <param name="Host">The host, as the topology lists it.</param>
/// <param name="Failure">Why the host could not be checked. Null if it was checked.</param>
internal sealed record ControlPlaneCheck(string Host, IReadOnlyList<EtcdCertificateStatus> Certificates, string? Failure = null);

/// <summary>The etcd section of the kubeadm-config ConfigMap.</summary>
/// <param name="OutdatedEndpoints">Empty for stacked etcd; null if the endpoints are up to date or unknown.</param>
/// <param name="Failure">Why the ConfigMap could not be read. Null if it was read.</param>
internal sealed record KubeadmConfigCheck(IReadOnlyList<string>? OutdatedEndpoints, string? Failure = null);

/// <summary>Whether at least one of two members can reach the other on the peer port.</summary>
/// <param name="IsConnected">Null if the connection could not be tested.</param>
internal sealed record PeerLink(EtcdMember One, EtcdMember Other, bool? IsConnected);

/// <summary>A snapshot on the workstation that a restore could use.</summary>
/// <param name="Backup">The backup that the snapshot is part of; null for a snapshot from another tool.</param>
internal sealed record SavedSnapshot(EtcdSnapshot Content, EtcdBackup? Backup = null)
{
    public ClusterIdentity Identity => ClusterIdentity.Of(Content, Backup);

    public KnownRevision Revision => KnownRevision.Of(Content, Backup);
}

/// <summary>Everything that was observed about a cluster. This is the only input of <see cref="ClusterDiagnosis"/>.</summary>
internal sealed record StatusFacts
{
    // Many findings read the history. A field would not work, because a copy made with "with" would keep its value.
    private static readonly ConditionalWeakTable<StatusFacts, ClusterHistory> Histories = [];

    /// <param name="view">What etcd reported.</param>
    /// <param name="inspected">What was found in the staging folder and on the hosts.</param>
    public StatusFacts(ClusterView view, ClusterFacts inspected)
    {
        EtcdQuorum quorum = view.Quorum;
        EtcdQuorumMember[] serving = [.. quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving)];
        IsOtherCluster = serving.Length > 0 && serving.All(m => m.Health?.Warning.Length > 0);
        RespondingClusterId = serving.Length > 0 ? quorum.ClusterId : null;
        bool isForeign = serving.All(m => inspected.Hosts.Any(h => h.Member == m.Member && inspected.RoleOf(h) == HostRole.Foreign));
        Cluster = inspected with
        {
            RunningClusterId = isForeign ? null : RespondingClusterId,
            MemberList = quorum.IsMemberListKnown && !IsOtherCluster ? [.. quorum.Members.Select(EntryOf)] : null,
        };
        View = view with
        {
            Hosts = inspected.Hosts.ToDictionary(h => h.Member.Name, h => h.Etcd),
            Quorum = IsOtherCluster ? NotQueried(quorum.Topology, $"another cluster responds (cluster ID {quorum.ClusterId})") : quorum,
        };
    }

    public ClusterView View { get; }

    /// <summary>The facts in the form in which the <see cref="SafetyRules"/> evaluate them.</summary>
    public ClusterFacts Cluster { get; init; }

    /// <summary>The ID of the cluster that has a quorum at the members' addresses; null if no cluster has.</summary>
    public string? RespondingClusterId { get; }

    /// <summary>Whether the cluster that responds at the members' addresses has a different ID than the topology.</summary>
    public bool IsOtherCluster { get; }

    /// <summary>Why nothing could be observed, for example because the staging folder is unreadable; normally null.</summary>
    public string? Failure { get; init; }

    /// <summary>Whether the topology's cluster has no quorum, and its hosts serve separate clusters instead.</summary>
    public bool ServesSeparateClusters
        => RespondingClusterId is not null && RespondingClusterId != Cluster.ClusterId && Cluster.SeparateClusters.Count > 0;

    /// <summary>Whether the operator asked not to log in to the hosts.</summary>
    public bool AreHostsSkipped { get; init; }

    /// <summary>Whether etcd was queried through SSH tunnels.</summary>
    public bool IsThroughSsh { get; init; }

    /// <summary>Why a host could not be inspected, by member name.</summary>
    public IReadOnlyDictionary<string, string> HostErrors { get; init; } = new Dictionary<string, string>();

    /// <summary>Further facts about each inspected host, by member name.</summary>
    public IReadOnlyDictionary<string, HostDetails> Details { get; init; } = new Dictionary<string, HostDetails>();

    /// <summary>The error that occurs because the topology and the staging folder disagree; null if they agree.</summary>
    public EtcdHaException? StagingError { get; init; }

    /// <summary>The comparison of the members' data hashes; empty if the data was not compared.</summary>
    public IReadOnlyList<EtcdDataComparison> Comparison { get; init; } = [];

    /// <summary>The connection of each pair of healthy followers whose hosts were inspected.</summary>
    public IReadOnlyList<PeerLink> Links { get; init; } = [];

    /// <summary>The members whose running etcd reports the flag --force-new-cluster.</summary>
    public IReadOnlyList<EtcdMember> ForcingNewCluster { get; init; } = [];

    /// <summary>The earliest expiry among the CA in the staging folder and the certificates on the peer ports; null if unknown.</summary>
    public DateTimeOffset? CertificateNotAfter { get; init; }

    public IReadOnlyList<ControlPlaneCheck> ControlPlane { get; init; } = [];

    /// <summary>Null if no control plane host was inspected, or if kubeadm manages none that uses the members.</summary>
    public KubeadmConfigCheck? KubeadmConfig { get; init; }

    /// <summary>The state of the scheduled backups; null if there is no schedule or the hosts were not queried.</summary>
    public EtcdBackupSchedule? Schedule { get; init; }

    /// <summary>The backups in the folders that the operator named, of any cluster; null if no folder was named.</summary>
    public IReadOnlyList<EtcdBackup>? Backups { get; init; }

    /// <summary>The first backup folder that the operator named.</summary>
    public string? BackupFolder { get; init; }

    /// <summary>The undamaged snapshots on the workstation, of any cluster.</summary>
    public IReadOnlyList<SavedSnapshot> Snapshots { get; init; } = [];

    /// <inheritdoc cref="ClusterFacts.UidKeys"/>
    public IReadOnlyDictionary<EtcdMember, UidKey> UidKeys { get => Cluster.UidKeys; init => Cluster = Cluster with { UidKeys = value }; }

    /// <summary>Why a healthy voter is missing from <see cref="UidKeys"/>; null if none is.</summary>
    public string? UidKeyError { get; init; }

    /// <summary>The revisions in the records, in the backups and in the databases of the unhealthy members.</summary>
    public ClusterHistory History => Histories.GetValue(this, facts => facts.FindHistory());

    /// <summary>The evidence that the running cluster has lost data; null if there is none.</summary>
    public DataLoss? DataLoss => HasQuorum && !UidKeys.Keys.All(IsForeign) ? History.LossOf(Quorum.ClusterId, UidKeys) : null;

    /// <summary>Whether a restore must stop members that serve clients.</summary>
    public bool NeedsRollback => ServesSeparateClusters || DataLoss is not null;

    public EtcdQuorum Quorum => View.Quorum;

    public EtcdTopology Topology => View.Quorum.Topology;

    public DateTimeOffset Now => Cluster.Now;

    /// <summary>Whether the topology's cluster has a quorum and has returned its member list.</summary>
    public bool HasQuorum => Quorum is { Serving: > 0, IsMemberListKnown: true };

    /// <summary>The results of the health checks, without those that a member of another cluster answered.</summary>
    public IEnumerable<EtcdEndpointHealth> Health => Quorum.Members.Select(m => m.Health).OfType<EtcdEndpointHealth>()
        .Where(h => h.ClusterId == Quorum.ClusterId || h.ClusterId is null || Quorum.ClusterId is null);

    /// <summary>Whether every running member waits for its first quorum. False if no member is running.</summary>
    public bool AreAllAwaitingFirstQuorum => OwnHosts.Where(h => h.Etcd.Own.Count > 0).ToArray() is { Length: > 0 } running
        && running.All(host => DetailsOf(host.Member).IsAwaitingFirstQuorum);

    /// <summary>The hosts that were inspected and do not belong to another cluster.</summary>
    public IEnumerable<InspectedHost> OwnHosts => Cluster.Hosts.Where(h => Cluster.RoleOf(h) != HostRole.Foreign);

    /// <summary>The members whose hosts could not be inspected.</summary>
    public IEnumerable<EtcdMember> Unreachable => Topology.Members.Where(m => !AreHostsSkipped && HostOf(m) is null);

    /// <summary>The unfinished migration; null if there is none. A finished migration has made EtcdHa the topology's manager.</summary>
    public MigrationRecord? Migration => Topology.ManagedBy == EtcdManager.EtcdHa ? null : OwnHosts
        .Select(h => MigrationRecord.Parse(h.Operations.GetValueOrDefault(OperationKind.Migration))).FirstOrDefault(r => r is not null);

    /// <summary>
    /// Whether the cluster is read-only, and etcd neither runs nor has a manifest on any of its hosts. That is how a migration leaves the
    /// old hosts, so the cluster may be healthy on hosts that the topology does not list.
    /// </summary>
    public bool HasLeftOldMembers => Topology.ManagedBy != EtcdManager.EtcdHa && OwnHosts.Any() && !OwnHosts.Any(h => h.Etcd.MayRun)
        && Health.All(h => h.MemberId is null);

    /// <summary>Returns the quorum status of a cluster that could not be queried.</summary>
    public static EtcdQuorum NotQueried(EtcdTopology topology, string reason) => new()
    {
        Topology = topology,
        IsMemberListKnown = false,
        Members =
        [
            .. topology.Members.Select(
                m => new EtcdQuorumMember { Name = m.Name, Member = m, ServingState = EtcdServingState.Unknown, Reason = reason }),
        ],
    };

    public InspectedHost? HostOf(EtcdMember member) => Cluster.Hosts.FirstOrDefault(h => h.Member.Name == member.Name);

    public HostDetails DetailsOf(EtcdMember member) => Details.GetValueOrDefault(member.Name) ?? new();

    public Ownership OwnerOf(SavedSnapshot snapshot) => Cluster.Identity.Owns(snapshot.Identity);

    /// <summary>Returns the revision in the database of an unhealthy member; null if it is unknown.</summary>
    public KnownRevision? RevisionOf(InspectedHost host) => !IsHealthy(host.Member) && DetailsOf(host.Member).Position is { } position
        ? new(position.Revision, $"the data of {host.Member}", host.ClusterId) { HasUidKey = DetailsOf(host.Member).HasUidKey }
        : null;

    /// <summary>Checks whether a member is down and has data that the running members have lost. Its start would mix both.</summary>
    public bool HoldsLostData(EtcdMember member) => DataLoss is { } loss && HostOf(member) is { } host && Cluster.HasOwnData(host)
        && RevisionOf(host) is { } copy && (copy.Revision > loss.Revision || (copy.HasUidKey == true && !loss.HasOldData));

    /// <summary>Checks whether a member is a healthy voter or a healthy learner.</summary>
    public bool IsHealthy(EtcdMember member) => View.IsHealthy(member);

    /// <summary>Checks whether etcd panics on the member's data.</summary>
    public bool IsDamaged(EtcdMember member) => EtcdLog.ReportsDamage(DetailsOf(member).Log)
        || (HostOf(member) is { Restore.WasDamaged: true, IsInstalled: false } host && !RestoreRule.IsRestored(Topology, host.Stored));

    public bool IsForeign(EtcdMember member) => HostOf(member) is { } host && Cluster.RoleOf(host) == HostRole.Foreign;

    /// <summary>Checks whether a command can lock and change the member's host. Hosts that were skipped are assumed to be usable.</summary>
    public bool CanChange(EtcdMember member) => AreHostsSkipped || (HostOf(member) is not null && !IsForeign(member));

    /// <summary>Checks whether a member is one of the first members, and has never joined a quorum. It has no data to lose.</summary>
    public bool IsUnstartedFounder(EtcdMember member)
        => (!Cluster.IsBootstrapped && RespondingClusterId is null) || View.Find(member) is { HasStarted: true, LacksClientUrl: true };

    public EtcdMemberStatus StatusOf(EtcdMember member)
    {
        HostDetails details = DetailsOf(member);
        EtcdMemberStatus status = MemberStatuses.Of(View, member, View.Find(member), details.Log);

        if (IsUnstartedFounder(member) && status is { State: EtcdMemberState.DataLost, Data: EtcdDataOwner.None })
        {
            string log = details.Log.Length > 0 ? $" (etcd's log: {details.Log})" : "";
            status = HostOf(member)!.Etcd.MayRun
                ? status with { State = EtcdMemberState.StartFailed, Reason = $"etcd is installed on {member}, but has never started{log}" }
                : status with { State = EtcdMemberState.NotStarted, Reason = "etcd is not installed" };
        }

        return status.State == EtcdMemberState.StartFailed && details.StartFailure is { } cause
            ? status with { Reason = Advice.AsEvidence(cause.Message) }
            : status;
    }

    private static EtcdClusterMember EntryOf(EtcdQuorumMember member) => member.HasStarted
        ? new(member.Id ?? "", member.Name, member.PeerUrls, member.LacksClientUrl ? [] : [member.Health?.Endpoint ?? ""], member.IsLearner)
        : new(member.Id ?? "", "", member.PeerUrls, [], member.IsLearner);

    private ClusterHistory FindHistory() => Cluster.History.With(Backups ?? [])
        .With(Snapshots.Where(s => OwnerOf(s) == Ownership.Ours).Select(s => s.Revision))
        .With(Cluster.Members.Select(RevisionOf).OfType<KnownRevision>());
}
