using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>
/// Everything that was observed about a cluster: on the workstation, on the hosts and in etcd. It is the only input of the safety rules, of
/// each operation's refusal, and of the diagnosis. A part that was not requested, or could not be read, is null or empty.
/// </summary>
/// <param name="Hosts">The hosts that could be inspected. <see cref="HostErrors"/> has the reason for each of the others.</param>
internal sealed record ClusterFacts(
    EtcdTopology Topology, StagedFacts Staged, IReadOnlyList<HostFacts> Hosts, DateTimeOffset Now)
{
    // A field would not work, because a copy made with "with" would keep its value.
    private static readonly ConditionalWeakTable<ClusterFacts, Verdicts> Cache = [];

    public FactParts Parts { get; init; } = FactParts.Hosts;

    /// <summary>Why a host could not be inspected, by member name.</summary>
    public IReadOnlyDictionary<string, string> HostErrors { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The ID of the etcd cluster that is running with a quorum on the topology's hosts; null if there is no quorum.</summary>
    public string? RunningClusterId { get; init; }

    /// <summary>The running cluster's member list; null without a quorum.</summary>
    public IReadOnlyList<EtcdClusterMember>? MemberList { get; init; }

    /// <summary>The UID key and the revision of the healthy voters, read after all other facts; empty if they were not read.</summary>
    public IReadOnlyDictionary<EtcdMember, UidKey> UidKeys { get; init; } = ImmutableDictionary<EtcdMember, UidKey>.Empty;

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
    public string? ClusterId => Topology.ClusterId ?? Claims.Of(Hosts.Where(Roles.IsInstalledFromTopology), host => host.ClusterId)?.Value;

    /// <summary>Whether the cluster has ever had a quorum.</summary>
    public bool IsBootstrapped
        => Topology.ClusterId is not null || HasCommittedData || (RunningClusterId is not null && RunningClusterId == ClusterId);

    public IEnumerable<HostFacts> Members => Hosts.Where(h => Roles.Of(h) == HostRole.Member);

    /// <summary>The command line that updates the topology and the staging folder from the hosts.</summary>
    public CommandLine Refresh => CommandText.Refresh(Topology, Staged.Path);

    public HostRoles Roles => Cached.Roles;

    public HostClaims Claims => new(this);

    public DataVerdicts Data => Cached.Data;

    public MemberListFacts Membership => Cached.Membership;

    public DataCopies Copies => Cached.Copies;

    /// <summary>What the topology, the staging folder and the hosts' records know about the cluster.</summary>
    public ClusterIdentity Identity => Roles.Identity;

    /// <summary>The recorded revisions, and those of the backups on the workstation and of the unhealthy members' databases.</summary>
    public ClusterHistory History => Data.History;

    public MemberListVerdict ListVerdict => Membership.Verdict;

    private Verdicts Cached => Cache.GetValue(this, facts => new(new(facts), new(facts), new(facts), new(facts)));

    public HostFacts? HostOf(EtcdMember member) => Hosts.FirstOrDefault(h => h.Member.Name == member.Name);

    /// <inheritdoc cref="EtcdManifest.ImageOf" path="/summary"/>
    public string ImageOf(EtcdMember member)
        => EtcdManifest.ImageOf(Topology, HostOf(member)?.Etcd.Manifest ?? HostOf(member)?.Etcd.Stopped);

    public static readonly TimeSpan LongestTimeout = TimeSpan.FromMinutes(5);

    /// <summary>What etcd reported. See <see cref="With"/>.</summary>
    public ClusterView View { get => field ?? ClusterView.NotQueried(Topology, "etcd was not queried"); private init; }

    /// <summary>The ID of the cluster that has a quorum at the members' addresses; null if no cluster has.</summary>
    /// <remarks>
    /// <see cref="ClusterId"/> is the ID that is expected. <see cref="RunningClusterId"/> is the responding ID, unless only foreign hosts
    /// respond. The ID in <see cref="Quorum"/> is the responding ID, unless <see cref="IsOtherCluster"/> is true.
    /// </remarks>
    public string? RespondingClusterId { get; private init; }

    /// <summary>Whether the cluster that responds at the members' addresses has a different ID than the topology.</summary>
    public bool IsOtherCluster { get; private init; }

    /// <summary>Why etcd could not be queried at all, for example for lack of a client certificate; normally null.</summary>
    public EtcdHaException? EtcdFailure { get; init; }

    /// <summary>Whether etcd was not queried, because the reachable hosts have only keys under another CA.</summary>
    public bool LacksTrustedKey => EtcdFailure?.Id == EtcdError.ClientCertificateUntrusted;

    /// <summary>Why nothing could be observed, for example because the staging folder is unreadable; normally null.</summary>
    public string? Failure { get; init; }

    /// <summary>The members that answer through an SSH tunnel, but not directly.</summary>
    public IReadOnlyList<EtcdMember> Tunneled { get; init; } = [];

    /// <summary>
    /// What the reachable hosts observe of the members whose host and port the workstation cannot reach, by member name. Read only without
    /// a quorum.
    /// </summary>
    public IReadOnlyDictionary<string, UnreachableState> UnreachableStates { get; init; } = new Dictionary<string, UnreachableState>();

    /// <summary>The time that the status was given; null for the facts of a change.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The members whose hosts did not answer in time, whether dead or slow.</summary>
    public IReadOnlyList<EtcdMember> TimedOutHosts { get; init; } = [];

    /// <summary>The members whose hosts accept connections, but are too slow for the inspection or for the health check.</summary>
    public IReadOnlyList<EtcdMember> SlowHosts { get; init; } = [];

    /// <summary>Whether every host is behind a ProxyCommand that failed or stayed silent.</summary>
    public bool HaveAllProxiesFailed { get; init; }

    /// <summary>Whether the time ran out before all facts were read.</summary>
    public bool IsCutOff { get; init; }

    /// <summary>Whether facts are missing only for lack of time. A host that is too slow even for five minutes counts as lost.</summary>
    public bool ShouldWaitLonger
    {
        get
        {
            // A member that follows a leader outside the topology is not healthy after a longer wait either.
            bool isEtcdSlow = View.IsTooSlow && !Membership.HearsOtherLeader;
            bool lacksFacts = IsCutOff || SlowHosts.Count > 0 || isEtcdSlow;
            return lacksFacts && Timeout < LongestTimeout;
        }
    }

    /// <summary>Null unless the topology and the staging folder disagree.</summary>
    public EtcdHaException? StagingError { get; init; }

    /// <summary>The comparison of the members' data hashes; empty if the data was not compared.</summary>
    public IReadOnlyList<EtcdDataComparison> Comparison { get; init; } = [];

    /// <summary>The connection of each pair of healthy followers whose hosts were inspected.</summary>
    public IReadOnlyList<PeerLink> Links { get; init; } = [];

    /// <summary>The inspected members whose peer URLs in the member list are not those of the topology.</summary>
    public IReadOnlyList<PeerUrlCheck> PeerUrls { get; init; } = [];

    /// <summary>The IDs of the members outside the topology that have never started, but answer on their peer ports.</summary>
    public IReadOnlyList<string> ListeningUnlisted { get; init; } = [];

    /// <summary>The metrics of the members whose logs suggest that they are slow.</summary>
    public IReadOnlyList<EtcdMeasurement> Measurements { get; init; } = [];

    public FoundCauses Causes { get; init; } = FoundCauses.None;

    /// <summary>The members whose running etcd reports the flag --force-new-cluster.</summary>
    public IReadOnlyList<EtcdMember> ForcingNewCluster { get; init; } = [];

    /// <summary>The earliest expiry of the trusted CA and the certificates on the peer ports; null if no member has answered.</summary>
    public DateTimeOffset? CertificateNotAfter { get; init; }

    public IReadOnlyList<ControlPlaneCheck> ControlPlane { get; init; } = [];

    /// <summary>The addresses of API servers that only etcd's data names. They are unverified, and lead to no login.</summary>
    public IReadOnlyList<string> UnlistedApiServers
    {
        get
        {
            if (Kubernetes is null || Topology.HasNoControlPlane())
            {
                return [];
            }

            IEnumerable<string> listed = ControlPlane.SelectMany(host => host.Addresses);
            return [.. Kubernetes.Addresses.Except(listed).Take(MostHosts.MaxAddresses)];
        }
    }

    /// <summary>Null if it was not read, as without a quorum.</summary>
    public KubernetesUse? Kubernetes { get; init; }

    /// <summary>Why reading <see cref="Kubernetes"/> has failed; null if it has not.</summary>
    public string? KubernetesError { get; init; }

    /// <summary>The state of the scheduled backups; null if there is no schedule or the hosts were not queried.</summary>
    public EtcdBackupSchedule? Schedule { get; init; }

    /// <summary>The backups in the folders that the operator named, of any cluster; null if no folder was named.</summary>
    public IReadOnlyList<EtcdBackup>? Backups { get; init; }

    /// <summary>The changes that would make the hosts match the topology; null if no plan was made.</summary>
    public EtcdPlan? Drift { get; init; }

    /// <summary>Why <see cref="Drift"/> is null although it was requested.</summary>
    public string? DriftError { get; init; }

    /// <summary>Whether <see cref="DriftError"/> says why no plan was attempted, rather than why the attempt failed.</summary>
    public bool IsDriftSkipped { get; init; }

    /// <summary>The first backup folder that the operator named.</summary>
    public string? BackupFolder { get; init; }

    /// <summary>The undamaged snapshots on the workstation, of any cluster.</summary>
    public IReadOnlyList<SavedSnapshot> Snapshots { get; init; } = [];

    /// <summary>Why a healthy voter is missing from <see cref="UidKeys"/>; null if none is.</summary>
    public string? UidKeyError { get; init; }

    /// <summary>The size of each answering member's data, by member name. Read only if the operator may have to choose data.</summary>
    public IReadOnlyDictionary<string, ServedData> Served { get; init; } = ImmutableDictionary<string, ServedData>.Empty;

    public bool AreHostsSkipped => !Parts.HasFlag(FactParts.Hosts);

    /// <summary>Returns the configuration from which kubeadm upgrade generates a stacked member's manifest; null if unknown.</summary>
    public KubeadmFile? SharedKubeadmFile()
    {
        if (Topology.ManagedBy != EtcdManager.Kubeadm)
        {
            return null;
        }

        string? text = ControlPlane.Where(host => host.Member is not null).Select(host => host.Answers?.Configuration)
            .FirstOrDefault(configuration => configuration is not null);
        return KubeadmFile.TryRead(text, "the kubeadm-config ConfigMap");
    }

    public EtcdQuorum Quorum => View.Quorum;

    /// <summary>Whether the topology's cluster has a quorum and has returned its member list.</summary>
    public bool HasQuorum => Quorum.Healthy > 0 && Quorum.IsMemberListKnown;

    /// <summary>The results of the health checks, without those that a member of another cluster answered.</summary>
    public IEnumerable<EtcdEndpointHealth> Health => Quorum.Members.Select(m => m.Health).OfType<EtcdEndpointHealth>()
        .Where(h => h.ClusterId == Quorum.ClusterId || h.ClusterId is null || Quorum.ClusterId is null);

    /// <summary>Whether every running member waits for its first quorum. False if no member is running.</summary>
    public bool AreAllAwaitingFirstQuorum
    {
        get
        {
            HostFacts[] running = [.. OwnHosts.Where(host => host.Etcd.IsRunning)];
            return running.Length > 0 && running.All(host => host.IsAwaitingFirstQuorum);
        }
    }

    /// <summary>The hosts that were inspected and do not belong to another cluster.</summary>
    public IEnumerable<HostFacts> OwnHosts => Hosts.Where(h => Roles.Of(h) != HostRole.Foreign);

    public IEnumerable<EtcdMember> Voters => Topology.Members.Where(member => View.Find(member) is not { IsLearner: true });

    /// <summary>Whether the CA key is in the staging folder, or can be downloaded from a host.</summary>
    public bool IsCaKeyAvailable => Staged.HasCaKey || OwnHosts.Any(host => host.AppliedSettings.HasCaKey);

    /// <summary>The members whose hosts could not be inspected.</summary>
    public IEnumerable<EtcdMember> Unreachable => Topology.Members.Where(m => !AreHostsSkipped && HostOf(m) is null);

    /// <summary>
    /// Whether another tool manages the cluster, and etcd neither runs nor has a manifest on any of its hosts. That is how a migration
    /// leaves the old hosts, so the cluster may be healthy on hosts that the topology does not list.
    /// </summary>
    public bool HasLeftOldMembers => Topology.ManagedBy != EtcdManager.EtcdHa && OwnHosts.Any() && IsEtcdAbsent;

    /// <summary>Whether all voters of the topology run, but are no majority of those in the stored member list.</summary>
    public bool AwaitsUnlistedVoters => Membership.LacksStoredMajority && Voters.All(Runs);

    /// <summary>The number of voters, from the stored member list if the topology lacks its majority. Only for display.</summary>
    public int VoterCount => Membership.LacksStoredMajority ? Math.Max(Quorum.Voters, Membership.StoredVoters.Length) : Quorum.Voters;

    private bool IsEtcdAbsent => !OwnHosts.Any(h => h.Etcd.MayRun) && Health.All(h => h.MemberId is null);

    /// <summary>Returns these facts with etcd's answers. The answers of another cluster count as no answer.</summary>
    public ClusterFacts With(ClusterView view)
    {
        EtcdQuorum quorum = view.Quorum;
        EtcdQuorumMember[] serving = [.. quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving)];
        string? responding = serving.Length > 0 ? quorum.ClusterId : null;
        bool isOther;
        if (ClusterId is { } own)
        {
            isOther = responding is not null && responding != own;
        }
        else
        {
            // Without a recorded ID, only the health checks can show another cluster.
            isOther = serving.Length > 0 && serving.All(m => m.Health?.HasUnexpectedIds == true);
        }

        bool isOnForeignHosts = serving.All(m => m.Member is not null && IsForeign(m.Member));
        view = view with
        {
            Hosts = Hosts.ToDictionary(h => h.Member.Name, h => h.Etcd),
            Quorum = isOther ? ClusterView.NotQueried(Topology, $"another cluster responds (cluster ID {responding})").Quorum : quorum,
        };
        return this with
        {
            View = view,
            RespondingClusterId = responding,
            IsOtherCluster = isOther,
            RunningClusterId = isOnForeignHosts ? null : responding,
            MemberList = view.MemberList,
        };
    }

    /// <summary>
    /// Returns a member with a DNS name at the address to which an unfinished repair moves it; otherwise null. The member list has only
    /// the name, so the address comes from the record of most hosts. It must lead to no login.
    /// </summary>
    public EtcdMember? ReplacementOf(EtcdMember member)
    {
        if (member.DnsName is null || !HasQuorum || IsListedAsVoter(member))
        {
            return null;
        }

        IEnumerable<MemberChangeRecord> repairs = Members.SelectMany(host => host.Operations).OfType<MemberChangeRecord>()
            .Where(record => record.Action == MemberAction.Repair && record.Member == member.Name);
        string? address = repairs.FirstOrDefault(record => Claims.DoubtAbout(record) is null)?.Address;
        return address is null || address == member.Address ? null : member.At(address);
    }

    /// <summary>Checks whether a member's etcd has answered the workstation as this cluster, with or without a quorum.</summary>
    public bool Answers(EtcdMember member)
        => ClusterId is not null && View.Answers.Any(row => row.Member?.Name == member.Name && row.ClusterId == ClusterId);

    public bool Runs(EtcdMember member) => HostOf(member)?.Etcd.IsRunning == true;

    /// <summary>Checks whether the kubelet starts a member's etcd again whenever it exits.</summary>
    public bool IsKeptRunning(EtcdMember member) => HostOf(member)?.Etcd is { Manifest: not null, IsKubeletRunning: true };

    /// <summary>Checks whether a member is a healthy voter or a healthy learner.</summary>
    public bool IsHealthy(EtcdMember member) => View.IsHealthy(member);

    /// <summary>Checks whether a member gets the cluster's writes. A learner passes its health check even without a quorum.</summary>
    public bool IsUpToDate(EtcdMember member) => IsHealthy(member) && (HasQuorum || IsListedAsVoter(member));

    /// <summary>Checks whether a member's etcd runs, but can be reached neither directly nor through SSH.</summary>
    public bool IsRouteBlocked(EtcdMember member)
        => HostOf(member) is { Etcd.IsRunning: true } && View.Find(member) is { Health.IsRouteBlocked: true };

    /// <summary>Checks whether etcd panics on the member's data.</summary>
    public bool IsDamaged(EtcdMember member) => HostOf(member)?.IsDamaged == true;

    public bool IsForeign(EtcdMember member) => HostOf(member) is { } host && Roles.Of(host) == HostRole.Foreign;

    private bool IsListedAsVoter(EtcdMember member) => View.Find(member) is { IsLearner: false };

    public IReadOnlyList<UnusableFile> UnusableFiles { get; init; } = [];

    /// <summary>The lost hosts that are no members, and that serve the cluster ID that they had.</summary>
    public IReadOnlyList<LostHost> ReturnedHosts { get; init; } = [];

    private sealed record Verdicts(HostRoles Roles, DataVerdicts Data, MemberListFacts Membership, DataCopies Copies);
}
