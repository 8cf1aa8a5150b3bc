using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>
/// Everything that was observed about a cluster: on the workstation, on the hosts and in etcd. It is the only input of the safety rules, of
/// each operation's refusal, and of the diagnosis. A part that was not requested, or could not be read, is null or empty.
/// </summary>
/// <param name="Hosts">The hosts that could be inspected. <see cref="HostErrors"/> has the reason for each of the others.</param>
internal sealed partial record ClusterFacts(
    EtcdTopology Topology, StagedFacts Staged, IReadOnlyList<HostFacts> Hosts, DateTimeOffset Now)
{
    // Every rule asks for the role of every host many times. A field would not work, because a copy made with "with" would keep its value.
    private static readonly ConditionalWeakTable<ClusterFacts, Conclusions> Cache = [];

    public FactParts Parts { get; init; } = FactParts.Hosts;

    /// <summary>Why a host could not be inspected, by member name.</summary>
    public IReadOnlyDictionary<string, string> HostErrors { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The ID of the etcd cluster that is running with a quorum on the topology's hosts; null if there is no quorum.</summary>
    public string? RunningClusterId { get; init; }

    /// <summary>The running cluster's member list; null without a quorum.</summary>
    public IReadOnlyList<EtcdClusterMember>? MemberList { get; init; }

    /// <summary>The UID key and the revision of the healthy voters, read after all other facts; empty if they were not read.</summary>
    public IReadOnlyDictionary<EtcdMember, UidKey> UidKeys { get; init; } = ImmutableDictionary<EtcdMember, UidKey>.Empty;

    /// <summary>The member list with which the topology can be compared; null if it is unknown, outdated or disputed.</summary>
    public IReadOnlyList<EtcdClusterMember>? CurrentMemberList
        => ListVerdict.Is(MemberListDoubt.Outdated | MemberListDoubt.Disputed) ? null : MemberList;

    /// <summary>Whether the cluster has had a quorum in the past, according to the etcd database of at least one member.</summary>
    public bool HasCommittedData { get; init; }

    /// <summary>
    /// The members that answer, but are not in the topology, as <c>name at URL</c>. Filled only if etcd's member list is unknown or
    /// outdated.
    /// </summary>
    public IReadOnlyList<string> UnlistedMembers { get; init; } = [];

    public int Majority => QuorumRule.MajorityOf(Topology.Members.Count);

    /// <summary>
    /// The topology's cluster ID, or else the most common ID on the hosts that were installed from this topology. Null if the cluster has
    /// not been started yet.
    /// </summary>
    public string? ClusterId => Topology.ClusterId ?? Claim(Hosts.Where(IsInstalledFromTopology), host => host.ClusterId)?.Value;

    /// <summary>What the topology, the staging folder and the hosts' records know about the cluster.</summary>
    public ClusterIdentity Identity => Cached.Identity;

    /// <summary>The revisions that the staging folder, the hosts' records and the scheduled backups show.</summary>
    public ClusterHistory RecordedHistory => Cached.RecordedHistory
        ??= ClusterHistory.Of(Identity, Staged.Record, Hosts.Select(host => (host.Member, host.Records, host.Backups)));

    /// <summary>The recorded revisions, and those of the backups on the workstation and of the unhealthy members' databases.</summary>
    public ClusterHistory History => Cached.History ??= Timelines
        .With(Snapshots.Where(s => OwnerOf(s) == Ownership.Ours).Select(RevisionOf))
        .With(Members.Select(RevisionOf).OfType<KnownRevision>());

    /// <summary>
    /// Whether most hosts have a record of the cluster. A restore that stopped the cluster would have left its own there.
    /// </summary>
    public bool HasMostRecords => Hosts.Count(host => host.Records.Any(record => record.Uid == Identity.Uid)) >= Majority;

    /// <summary>Whether the cluster has ever had a quorum.</summary>
    public bool IsBootstrapped
        => Topology.ClusterId is not null || HasCommittedData || (RunningClusterId is not null && RunningClusterId == ClusterId);

    /// <summary>Whether the initial-cluster-token is known. A generated token is recorded only in the staging folder.</summary>
    public bool IsTokenKnown => EtcdIds.AreKnown(Topology) && (Staged.Topology is not null || !Topology.InitialClusterTokenGenerated);

    public IEnumerable<HostFacts> Members => Hosts.Where(h => RoleOf(h) == HostRole.Member);

    /// <summary>
    /// The hosts that each have a cluster of their own, as after a restore by hand without <c>--initial-cluster</c>. Without any flags, all
    /// hosts get the same member ID and cluster ID. With only the host's own name and URL, each host gets another cluster ID.
    /// </summary>
    public IReadOnlyList<HostFacts> HostsWithOwnCluster
    {
        get
        {
            HostFacts[] others = [.. Hosts.Where(h => h.IsInstalled && RoleOf(h) == HostRole.Leftover)];
            bool haveSameIds = others.DistinctBy(h => h.Etcd.DataIds).Count() == 1;
            bool haveOwnClusterIds = others.DistinctBy(h => h.ClusterId).Count() == Topology.Members.Count;
            return others.Length > 1 && (haveSameIds || haveOwnClusterIds) ? others : [];
        }
    }

    /// <summary>The hosts that have no etcd data, or whose data belongs to no current member of the cluster.</summary>
    public IEnumerable<HostFacts> WithoutData => Hosts.Where(h => RoleOf(h) is HostRole.Empty or HostRole.Leftover || WasRemoved(h));

    /// <summary>The command line that updates the topology and the staging folder from the hosts.</summary>
    public CommandLine Refresh => CommandText.Refresh(Topology, Staged.Path);

    // The part of History whose entries name their own timelines. The other entries are placed with its help.
    private ClusterHistory Timelines => Cached.Timelines ??= RecordedHistory
        .With([.. Backups ?? [], .. Snapshots.Select(snapshot => snapshot.Backup).OfType<EtcdBackup>()])
        .At(ClusterId, followsRestores: !HasMostRecords && RunningClusterId is null);

    private Conclusions Cached => Cache.GetValue(this, facts => new(facts.FindIdentity()));

    public HostFacts? HostOf(EtcdMember member) => Hosts.FirstOrDefault(h => h.Member.Name == member.Name);

    /// <inheritdoc cref="EtcdManifest.ImageOf" path="/summary"/>
    public string ImageOf(EtcdMember member)
        => EtcdManifest.ImageOf(Topology, HostOf(member)?.Etcd.Manifest ?? HostOf(member)?.Etcd.Stopped);

    /// <inheritdoc cref="MostHosts.Say" path="/summary"/>
    public HostClaim<HostFacts, T>? Claim<T>(IEnumerable<HostFacts> hosts, Func<HostFacts, T> valueOf)
        => MostHosts.Say(hosts, valueOf, Topology.Members.Count);

    /// <summary>Returns the most common readable record of an unfinished operation; null if no host has one.</summary>
    public T? MostRecorded<T>(IEnumerable<HostFacts> hosts)
        where T : OperationRecord
        => MostHosts.Say(hosts.SelectMany(h => h.Operations).OfType<T>(), record => record.ToJson(), Topology.Members.Count)?.Hosts[0];

    /// <summary>Says which hosts have a record, unless most of them have it; then returns null.</summary>
    public string? DoubtAbout(OperationRecord record)
    {
        IEnumerable<HostFacts> withRecord = Hosts.Where(host => host.Recorded(record.Kind)?.ToJson() == record.ToJson());
        HostClaim<HostFacts, bool>? claim = Claim(withRecord, _ => true);
        if (claim is null || claim.IsMajority)
        {
            return null;
        }

        return $"recorded only on {string.Join(", ", claim.Hosts.Select(host => host.Member))}";
    }

    /// <summary>Returns the member list entry that has a member's peer URL, or only a wrong one; null if there is none.</summary>
    public EtcdClusterMember? EntryAt(EtcdMember member)
    {
        if (MemberList is null)
        {
            return null;
        }

        return MemberList.FirstOrDefault(entry => entry.PeerUrls.Contains(member.PeerUrl(Topology)))
            ?? MemberList.FirstOrDefault(entry => entry.Name == member.Name && HasOnlyWrongUrl(member, entry));
    }

    public Ownership OwnerOf(HostFacts host)
    {
        // A host that was unreachable lacks the records that were written meanwhile, but the other hosts have them.
        bool isRecorded = host.ClusterId is not null && Hosts.Any(RecordsHostAsOurs);
        return isRecorded ? Ownership.Ours : Identity.Owns(host.Identity);

        bool RecordsHostAsOurs(HostFacts other)
        {
            bool hasRecord = other.Records.Any(record => record.ClusterId == host.ClusterId && record.Uid == Identity.Uid);

            // If the host has a UID of its own, only a host whose data has the same cluster ID can overrule that.
            return hasRecord && (host.Identity.Uid is null || other.ClusterId == host.ClusterId);
        }
    }

    public Ownership OwnerOf(SavedSnapshot snapshot) => Identity.Owns(snapshot.Identity);

    /// <summary>Returns a snapshot's revision. A snapshot from another tool has a timeline if its member IDs show exactly one.</summary>
    public KnownRevision RevisionOf(SavedSnapshot snapshot)
    {
        if (snapshot.Revision.Timeline is not null)
        {
            return snapshot.Revision;
        }

        bool hasOwnMember = snapshot.Content.Members.Any(member => Identity.UniqueValues.Contains(member.Id));
        string id = hasOwnMember && ClusterId is not null ? ClusterId : snapshot.Identity.ClusterIds[0];
        return snapshot.Revision with { Timeline = Timelines.Tree.OnlyOneWith(id) };
    }

    /// <summary>Checks whether a host has data of this cluster, whether current or from before a restore.</summary>
    public bool HasOwnData(HostFacts host)
        => RoleOf(host) == HostRole.Member || (host.ClusterId is not null && OwnerOf(host) == Ownership.Ours);

    public HostRole RoleOf(HostFacts host) => Cached.Roles.GetOrAdd(host, static (host, facts) => facts.FindRole(host), this);

    /// <summary>Checks whether the host trusts a CA from the staging folder; null if the host or the folder has no CA.</summary>
    public bool? TrustsStagedCa(HostFacts host) => Staged.Ca is { } staged ? host.Ca?.Overlaps(staged) : null;

    private bool WasRemoved(HostFacts host)
        => RoleOf(host) == HostRole.Member && MemberList is not null && MemberList.All(entry => entry.Id != host.MemberId);

    // An entry with another peer URL can also mean that the member has moved, or is being moved, and that the topology is out of date.
    private bool HasOnlyWrongUrl(EtcdMember member, EtcdClusterMember entry)
    {
        if (!entry.HasRoutableUrl)
        {
            return true;
        }

        HostFacts? host = HostOf(member);
        if (host?.Etcd.Settings is not { } settings || host.MemberId != entry.Id)
        {
            return false;
        }

        // MemberList has the endpoints that were checked instead of the published client URLs.
        EtcdClusterMember published = View.Sides.SelectMany(side => side.List ?? []).FirstOrDefault(one => one.Id == entry.Id) ?? entry;
        bool isMoving = Hosts.SelectMany(other => other.Operations).OfType<MemberChangeRecord>().Any(c => c.Member == member.Name);
        bool hasUrlOfTopology = $"{new PeerSettings(settings).Url}" == member.PeerUrl(Topology);
        return hasUrlOfTopology && !published.HasStartedElsewhere(settings) && !isMoving;
    }

    private HostRole FindRole(HostFacts host) => host.ClusterId is null ? FindRoleWithoutData(host) : FindRoleWithData(host);

    private HostRole FindRoleWithData(HostFacts host)
    {
        // With etcd's default token, a later cluster on the same addresses has the same ID, and only its CA differs.
        Ownership owner = OwnerOf(host);
        bool hasOtherCa = owner == Ownership.Unknown && Topology.ClusterUid is not null && TrustsStagedCa(host) == false;
        bool isOtherCluster = owner == Ownership.Foreign || hasOtherCa;
        if (host.ClusterId == ClusterId && !isOtherCluster)
        {
            return HostRole.Member;
        }

        if (owner == Ownership.Ours)
        {
            return HostRole.Leftover;
        }

        bool hasPeerCertificate = host.Certificates.ContainsKey(KubeadmCertificates.PeerName);
        bool isInUse = host.IsInstalled || (hasPeerCertificate && ClusterId is not null);
        return isInUse ? HostRole.Foreign : HostRole.Leftover;
    }

    private HostRole FindRoleWithoutData(HostFacts host)
    {
        if (host.Etcd.Settings is not { } settings)
        {
            return HostRole.Empty;
        }

        bool hasOtherToken = IsTokenKnown && !HasToken(host);
        if (hasOtherToken && OwnerOf(host) != Ownership.Ours && !CouldJoin(host))
        {
            return HostRole.Foreign;
        }

        bool usesOtherDirectory = NextStartRule.DataElsewhere(host.HostName, Topology, host.Member, host.Etcd) is not null
            || settings["wal-dir"] != host.Member.ExtraValue(Topology, "wal-dir");
        return usesOtherDirectory ? HostRole.Unknown : HostRole.Empty;
    }

    // A host without data can disturb this cluster if it has the cluster's CA, unless its records show that it belongs to another one.
    private bool CouldJoin(HostFacts host)
        => TrustsStagedCa(host) == true && (Identity.Uid is null || host.Records.All(record => record.Uid == Identity.Uid));

    private ClusterIdentity FindIdentity()
    {
        string? id = ClusterId;
        ClusterRecord[] records = [.. Hosts.SelectMany(host => host.Records)];
        IEnumerable<ClusterRecord> recordsOfId = records.Where(record => record.ClusterId == id);
        string? uid = Topology.ClusterUid ?? MostHosts.Say(recordsOfId, record => record.Uid, Topology.Members.Count)?.Value;

        // The cluster had these IDs before its restores.
        string[] earlier = [.. records.Where(record => record.Uid == uid && record.ClusterId != id).Select(record => record.ClusterId)];

        IEnumerable<HostFacts> members = Hosts.Where(h => h.ClusterId == id && (h.Identity.Uid is null || h.Identity.Uid == uid));
        IEnumerable<string> memberIds = members.Select(host => host.MemberId).OfType<string>();

        var peerCertificates = Staged.Leaves.Where(leaf => leaf.Key.Name == KubeadmCertificates.PeerName).Select(leaf => leaf.Value);
        var known = ClusterIdentity.Of(Topology with { ClusterId = id }, Staged.Ca, peerCertificates);
        return known with
        {
            Uid = uid,
            ClusterIds = [.. known.ClusterIds, .. earlier],
            UniqueValues = [.. known.UniqueValues, .. earlier, .. memberIds],
        };
    }

    private bool IsInstalledFromTopology(HostFacts host)
    {
        if (host.ClusterId is not { } id)
        {
            return false;
        }

        if (!IsTokenKnown)
        {
            return host.Etcd.Settings?["name"] == host.Member.Name;
        }

        return HasToken(host)
            || BootstrapIds.IsBootstrappedBy(Topology, ulong.Parse(id, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }

    // After a membership change, the cluster ID can no longer be computed from the topology, but the token still identifies the cluster.
    private bool HasToken(HostFacts host)
    {
        if (host.Etcd.Settings is not EtcdCommandLine settings
            || settings[MemberArguments.InitialClusterToken] != Topology.InitialClusterToken)
        {
            return false;
        }

        if (EtcdIds.AreUnique(Topology))
        {
            return true;
        }

        // Other clusters can have the same token, so the name and the CA must match too.
        return settings["name"] == host.Member.Name && TrustsStagedCa(host) != false;
    }

    private sealed class Conclusions(ClusterIdentity identity)
    {
        public ClusterIdentity Identity => identity;

        public ClusterHistory? RecordedHistory { get; set; }

        public ClusterHistory? Timelines { get; set; }

        public ClusterHistory? History { get; set; }

        public MemberListVerdict? ListVerdict { get; set; }

        public IReadOnlyList<DataCopy>? Copies { get; set; }

        public ConcurrentDictionary<HostFacts, HostRole> Roles { get; } = new(ReferenceEqualityComparer.Instance);
    }
}
