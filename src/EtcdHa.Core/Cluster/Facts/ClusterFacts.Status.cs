using System.Collections.Immutable;
using System.Globalization;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Logs;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Cluster.Facts;

// The running cluster. ClusterFacts.cs has the hosts, and decides which cluster they belong to.
internal sealed partial record ClusterFacts
{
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
            bool isEtcdSlow = View.IsTooSlow && !HearsOtherLeader;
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

    /// <summary>Whether an API server has seen a higher revision than the cluster has now.</summary>
    public bool IsBehindCache => ControlPlane.Any(host => host.Answers?.IsCacheAhead == true);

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

    /// <summary>
    /// The groups of the cluster's hosts that each have a leader, with the topology's cluster first. The hosts' data shows the groups that
    /// do not answer.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<EtcdMember>> Sides
    {
        get
        {
            IReadOnlyList<EtcdMember>[] answering = [.. View.Sides.Select(side => side.Members).Where(side => !side.All(IsForeign))];
            bool isOtherResponding = RespondingClusterId is not null && RespondingClusterId != ClusterId;
            if (isOtherResponding && HostsWithOwnCluster.Count > answering.Length)
            {
                return [.. HostsWithOwnCluster.Select(host => new[] { host.Member })];
            }

            return answering;
        }
    }

    /// <summary>Whether several groups of the cluster's hosts accept writes that the others do not get.</summary>
    public bool IsSplit => Sides.Count > 1;

    /// <summary>The members of the topology that the cluster with the quorum does not list.</summary>
    public IEnumerable<AbsentMember> Absent
    {
        get
        {
            if (!HasQuorum || AreHostsSkipped)
            {
                yield break;
            }

            foreach (EtcdMember member in Topology.Members.Where(member => View.Find(member) is null))
            {
                HostFacts? host = HostOf(member);
                bool answers = View.Answers.Any(row => row.Member == member && row.MemberId is not null);
                yield return new(member, ContentOf(host), host?.MemberId, answers);
            }
        }
    }

    /// <summary>
    /// Whether the import has guessed the members, and no quorum lists them now. A cluster of one confirms nothing, because kubeadm's first
    /// node starts one whenever it loses its data.
    /// </summary>
    public bool IsMemberListGuessed
    {
        get
        {
            if (!Topology.MemberListGuessed)
            {
                return false;
            }

            int count = Topology.Members.Count;
            bool isListed = count > 1 && MemberList?.Count == count && Topology.Members.All(member => EntryAt(member) is not null);

            // Only a cluster from the kubeadm guide is expected to be empty, because it is built before its control plane.
            bool mayBeWiped = Topology.ManagedBy != EtcdManager.EtcdHa && RunsWithoutData;
            return !isListed || mayBeWiped;
        }
    }

    public bool RunsWithoutData => HasQuorum && Served.Count > 0 && Served.Values.All(data => data.Revision <= KnownRevision.Empty);

    public MemberListVerdict ListVerdict => Cached.ListVerdict ??= MemberListVerdict.Of(
        new($"{View.Endpoint ?? Topology.Members[0]}", MemberList?.Count ?? Topology.Members.Count)
        {
            IsStacked = Topology.ManagedBy == EtcdManager.Kubeadm,
            Stored = View.Endpoint is { } serving ? HostOf(serving)?.StoredMembers : null,
            Absent = [.. Absent],
            Known = Topology.Members.Count(member => EntryAt(member) is not null),

            // Unlike Break, this also covers a cluster that runs on the topology's hosts under an unexpected ID.
            HasBreak = History.BreakOf(RunningClusterId, UidKeys) is not null,
            Sides = Sides.Count,
            WasGuessed = IsMemberListGuessed,
            HearsOtherLeader = HearsOtherLeader,
            StoredOthers = DescribeUnlistedVoters(),
            BackupHasOthers = Topology.Members.Count == 1 && Snapshots.Any(ShowsOtherMembers),
        });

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

    /// <summary>
    /// Returns the peer URLs for a member that is added, or that gets another address: the one in a topology, and the further ones that
    /// etcd lists for the member of that name.
    /// </summary>
    public IReadOnlyList<string> PeerUrlsOf(EtcdTopology desired, EtcdMember member)
    {
        EtcdMember before = Topology.Members.FirstOrDefault(other => other.Name == member.Name) ?? member;
        string url = member.PeerUrl(desired);
        string oldUrl = before.PeerUrl(Topology);
        EtcdClusterMember? entry = MemberList?.FirstOrDefault(one => one.PeerUrls.Contains(url) || one.PeerUrls.Contains(oldUrl));
        IEnumerable<string> further = entry?.PeerUrls.Where(other => other != oldUrl && MemberUrl.Parse(other) is not null) ?? [];
        return [.. further.Select(other => EtcdUrls.WithHost(other, before.Address, member.Address)).Prepend(url).Distinct()];
    }

    /// <summary>The break in the running cluster's history; null if there is none.</summary>
    public TimelineBreak? Break
    {
        get
        {
            bool hasOwnAnswer = UidKeys.Keys.Any(member => !IsForeign(member));
            return HasQuorum && hasOwnAnswer ? History.BreakOf(Quorum.ClusterId, UidKeys) : null;
        }
    }

    /// <summary>Whether the running cluster may lack data that it had.</summary>
    public bool MayHaveLostData
        => Break is not null || ListVerdict.Is(MemberListDoubt.StartedAlone) || CopyAhead is not null || IsEmptied;

    /// <summary>Whether Kubernetes has started again on empty data after kubeadm had set it up, and the operator has not kept it.</summary>
    public bool IsEmptied => EmptiedEvidence is not null;

    /// <summary>What shows <see cref="IsEmptied"/>, as a clause; otherwise null.</summary>
    public string? EmptiedEvidence
    {
        get
        {
            if (!HasQuorum || Kubernetes?.WithoutKubeadmSince is not { } created)
            {
                return null;
            }

            ControlPlaneCheck? first = ControlPlane.Where(host => !UsesOtherEtcd(host)).MinBy(host => host.SetUpAt);
            if (first?.SetUpAt is not { } setUpAt)
            {
                return null;
            }

            string setUp = $"although kubeadm had set up {first.Host} by {Utc(setUpAt)}";
            if (setUpAt < created)
            {
                return $"the ConfigMap kubeadm-config is missing, and the namespace kube-system was created at {Utc(created)}, {setUp}";
            }

            // The old namespace can be among the few keys that etcd still finds in a damaged database, and a clock can be wrong.
            if (Kubernetes.KubeadmBindings?.Count == 0)
            {
                return $"the ConfigMap kubeadm-config and all of kubeadm's role bindings are missing, {setUp}";
            }

            bool lacksAdminBinding = Kubernetes.KubeadmBindings?.Contains(KubernetesUse.AdminBinding) == false;
            bool isAdminForbidden = ControlPlane.Any(host => host.Answers?.IsForbidden == true);
            if (lacksAdminBinding && isAdminForbidden)
            {
                return $"the ConfigMap kubeadm-config and the role binding {KubernetesUse.AdminBinding} are missing, {setUp}";
            }

            return null;

            static bool UsesOtherEtcd(ControlPlaneCheck host)
                => ApiServerEndpoint.UseOf(host.Answers?.Endpoints ?? []) == EtcdUse.OtherCluster;

            static string Utc(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);
        }
    }

    /// <summary>Whether the hosts run this cluster as it was before the restore that gave the topology its cluster ID.</summary>
    public bool IsReverted
        => IsOtherCluster && RunningClusterId is not null && ClusterId is not null && Timelines.IsBefore(RunningClusterId, ClusterId);

    /// <summary>Whether a restore must stop members that serve clients.</summary>
    public bool NeedsRollback => IsSplit || MayHaveLostData || (IsMemberListGuessed && HasQuorum);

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
    public IEnumerable<HostFacts> OwnHosts => Hosts.Where(h => RoleOf(h) != HostRole.Foreign);

    public IEnumerable<EtcdMember> Voters => Topology.Members.Where(member => View.Find(member) is not { IsLearner: true });

    /// <summary>Whether the CA key is in the staging folder, or can be downloaded from a host.</summary>
    public bool IsCaKeyAvailable => Staged.HasCaKey || OwnHosts.Any(host => host.AppliedSettings.HasCaKey);

    /// <summary>The members whose hosts could not be inspected.</summary>
    public IEnumerable<EtcdMember> Unreachable => Topology.Members.Where(m => !AreHostsSkipped && HostOf(m) is null);

    /// <summary>The unfinished migration; null if there is none. A finished migration has made EtcdHa the topology's manager.</summary>
    public MigrationRecord? Migration => Topology.ManagedBy == EtcdManager.EtcdHa ? null : MostRecorded<MigrationRecord>(OwnHosts);

    /// <summary>
    /// Whether another tool manages the cluster, and etcd neither runs nor has a manifest on any of its hosts. That is how a migration
    /// leaves the old hosts, so the cluster may be healthy on hosts that the topology does not list.
    /// </summary>
    public bool HasLeftOldMembers => Topology.ManagedBy != EtcdManager.EtcdHa && OwnHosts.Any() && IsEtcdAbsent;

    /// <summary>Whether all voters of the topology run, but are no majority of those in the stored member list.</summary>
    public bool AwaitsUnlistedVoters => LacksStoredMajority && Voters.All(Runs);

    /// <summary>The number of voters, from the stored member list if the topology lacks its majority. Only for display.</summary>
    public int VoterCount => LacksStoredMajority ? Math.Max(Quorum.Voters, StoredVoters.Length) : Quorum.Voters;

    // The voters in the database that has applied the most Raft entries.
    private EtcdSnapshotMember[] StoredVoters
    {
        get
        {
            HostFacts? newest = Members.MaxBy(host => host.Position?.Index);
            return newest?.StoredMembers is { } stored ? [.. stored.Current.Where(member => !member.IsLearner)] : [];
        }
    }

    // Whether the cluster is down, and the topology has no majority of the stored voters. The topology may have been imported while a
    // member ran without its data.
    private bool LacksStoredMajority
    {
        get
        {
            EtcdSnapshotMember[] voters = StoredVoters;
            return !HasQuorum && voters.Length > 1 && !QuorumRule.IsMajority(voters.Count(IsInTopology), voters.Length);
        }
    }

    // Whether the topology's only member follows a leader, which must then be outside the topology.
    private bool HearsOtherLeader
    {
        get
        {
            if (Topology.Members.Count != 1 || HasQuorum)
            {
                return false;
            }

            bool answersWithOtherLeader = Health.Any(row => row.LeaderId is not null && row.LeaderId != row.MemberId);
            return answersWithOtherLeader || OwnHosts.Any(host => EtcdLog.ReportsOtherLeader(host.Log));
        }
    }

    private bool IsEtcdAbsent => !OwnHosts.Any(h => h.Etcd.MayRun) && Health.All(h => h.MemberId is null);

    /// <summary>Whether a majority of the hosts can be locked. Every command that stops, starts or replaces members needs this.</summary>
    public bool CanLock => QuorumRule.IsMajority(Topology.Members.Count(CanChange), Topology.Members.Count);

    /// <summary>Whether all members are healthy voters whose hosts can be changed.</summary>
    public bool IsComplete => HasQuorum
        && Topology.Members.All(CanChange)
        && Quorum.Members.All(entry => entry.Member is not null && entry.ServingState == EtcdServingState.Serving);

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

    /// <summary>Returns the revision in the database of a member that is not up to date; null if it is unknown.</summary>
    public KnownRevision? RevisionOf(HostFacts host)
    {
        if (host.Position is not { } position || IsUpToDate(host.Member))
        {
            return null;
        }

        return new(position.Revision, $"the data of {host.Member}", TimelineOf(host)) { HasUidKey = host.HasUidKey, IsFromCluster = true };
    }

    /// <summary>Checks whether a host's data is from before a restore that the cluster has recorded.</summary>
    public bool IsSuperseded(HostFacts host) => host.ClusterId is { } id && IsRestoredSince(id);

    /// <inheritdoc cref="Timeline.IsRestoredSince"/>
    public bool IsRestoredSince(string clusterId) => Timelines.Current?.IsRestoredSince(clusterId) == true;

    /// <summary>
    /// Checks whether etcd answers as a member, although the member's host in the topology neither runs it nor has its data.
    /// </summary>
    public bool AnswersFromOtherHost(EtcdMember member)
    {
        // The inspection can miss a service that runs under another user and has another data directory. That is the likelier
        // explanation, unless the member has a DNS name, which may have been pointed at another host.
        bool mayBeMissedService = Topology.ManagedBy == EtcdManager.Systemd && member.DnsName is null;
        if (mayBeMissedService || !IsHealthy(member))
        {
            return false;
        }

        HostFacts? host = HostOf(member);
        if (host is null || host.Etcd.IsRunning)
        {
            return false;
        }

        if (host.MemberId is null)
        {
            return !host.IsInstalled;
        }

        return host.MemberId != View.Find(member)?.Id;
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
        string? address = repairs.FirstOrDefault(record => DoubtAbout(record) is null)?.Address;
        return address is null || address == member.Address ? null : member.At(address);
    }

    /// <summary>Checks whether a member is down and has data that the running members have lost. Its start would mix both.</summary>
    public bool KeepsLostData(EtcdMember member)
    {
        if (Break is not { } loss || HostOf(member) is not { } host)
        {
            return false;
        }

        if (!HasOwnData(host) || RevisionOf(host) is not { } copy)
        {
            return false;
        }

        bool keepsKeyThatClusterLost = copy.HasUidKey == true && !loss.HasOldData;
        return copy.Revision > loss.Revision || keepsKeyThatClusterLost;
    }

    /// <summary>Checks whether the running members would send their writes to a member that <see cref="KeepsLostData"/>.</summary>
    public bool WouldMixData(EtcdMember member) => KeepsLostData(member) && EntryAt(member) is not null;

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

    /// <summary>
    /// Checks whether a member has bootstrapped again without its data, and waits for a quorum. Its database is that of a new member,
    /// although another member's database shows that it has served clients.
    /// </summary>
    public bool HasStartedEmpty(HostFacts host)
    {
        if (HasQuorum)
        {
            return false;
        }

        // With other empty members, it may have accepted writes. It then lacks the UID key, and a break is on record.
        bool hasLostKey = host.HasUidKey == false && Members.Any(other => other.HasUidKey == true);
        if (hasLostKey && RecordedHistory.Tree.Open.Count > 0)
        {
            return true;
        }

        if (host.IsDamaged || host.Position is not { } position)
        {
            return false;
        }

        // A bootstrap writes one Raft entry for each member.
        bool isNew = position.Revision <= KnownRevision.Empty && position.Index <= (ulong)Topology.Members.Count;
        return isNew && Members.Any(other => other.Position?.Revision > KnownRevision.Empty && HasSeenItServe(other));

        bool HasSeenItServe(HostFacts other)
            => other.StoredMembers?.Current.Any(entry => entry.Id == host.MemberId && entry.ClientUrls.Count > 0) == true;
    }

    /// <summary>Checks whether all voters except the given member are healthy.</summary>
    public bool AreOthersHealthy(EtcdMember member)
        => Quorum.Members.All(m => m.IsLearner || m.Member?.Name == member.Name || m.ServingState == EtcdServingState.Serving);

    /// <summary>Checks whether a member's etcd runs, but can be reached neither directly nor through SSH.</summary>
    public bool IsRouteBlocked(EtcdMember member)
        => HostOf(member) is { Etcd.IsRunning: true } && View.Find(member) is { Health.IsRouteBlocked: true };

    /// <summary>Checks whether etcd panics on the member's data.</summary>
    public bool IsDamaged(EtcdMember member) => HostOf(member)?.IsDamaged == true;

    public bool IsForeign(EtcdMember member) => HostOf(member) is { } host && RoleOf(host) == HostRole.Foreign;

    /// <summary>Checks whether a command can lock and change the member's host. Hosts that were skipped are assumed to be usable.</summary>
    public bool CanChange(EtcdMember member)
        => AreHostsSkipped || (HostOf(member) is { HasLeftControlPlane: false } && !IsForeign(member));

    /// <summary>Checks whether a member is one of the first members, and has never joined a quorum. It has no data to lose.</summary>
    public bool AwaitsBootstrap(EtcdMember member)
    {
        bool hasNeverHadQuorum = !IsBootstrapped && RespondingClusterId is null;

        // A member publishes its client URL as soon as it is part of a quorum.
        bool hasNeverJoined = View.Find(member) is { HasStarted: true, LacksClientUrl: true };
        return hasNeverHadQuorum || hasNeverJoined;
    }

    /// <summary>Applies the quorum rule as if the cluster had been stable for long enough.</summary>
    public EtcdQuorumDecision Decide(Disruption disruption)
        => QuorumRule.Decide(disruption with { DivergentMembers = DataComparison.Divergent(Comparison) }, View, TimeSpan.Zero);

    /// <summary>Checks that the quorum guard would wait for nothing but an election before a disruption.</summary>
    public bool Allows(Disruption disruption)
    {
        EtcdQuorumDecision decision = Decide(disruption);
        return decision.IsAllowed || decision.Reason == EtcdQuorumReason.NoStableLeader;
    }

    public bool CanRestart(EtcdMember member)
    {
        bool isServing = View.Find(member)?.ServingState == EtcdServingState.Serving;
        return !isServing || Allows(new(EtcdQuorumAction.Restart, member) { NeedsKubelet = false });
    }

    /// <summary>Applies a check to the members' hosts, and returns the first error. Hosts that are down or foreign are skipped.</summary>
    public EtcdHostException? HostRefusal(IEnumerable<EtcdMember> members, NextStartRule.Check check)
    {
        foreach (HostFacts host in members.Select(HostOf).OfType<HostFacts>())
        {
            if (RoleOf(host) != HostRole.Foreign && check(host.HostName, Topology, host.Member, host.Etcd) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private bool IsListedAsVoter(EtcdMember member) => View.Find(member) is { IsLearner: false };

    private Timeline? TimelineOf(HostFacts host)
    {
        if (host.ClusterId is not { } id)
        {
            return null;
        }

        // Only the host's own record shows that its data is from after a break. A member that was down may have the data from before it.
        Timeline? recorded = host.Records.FirstOrDefault(record => record.ClusterId == id)?.Timeline;
        if (recorded is { IsOpen: true })
        {
            return recorded;
        }

        Timeline? inHistory = Timelines.Current?.Lineage.FirstOrDefault(timeline => timeline.ClusterId == id);
        return inHistory ?? recorded ?? new(id);
    }

    // Checks whether a snapshot shows that a single node has had other members.
    private bool ShowsOtherMembers(SavedSnapshot saved)
    {
        if (saved.Content.Members.Count < 2)
        {
            return false;
        }

        if (OwnerOf(saved) == Ownership.Ours && Break is not null)
        {
            return true;
        }

        // A snapshot without a UID may not show a break. It then counts if it lists the node's ID, which survives an empty start.
        return saved.Identity.Uid is null && ListsLoneNode(saved);
    }

    private bool ListsLoneNode(SavedSnapshot saved)
    {
        if (Topology.ManagedBy != EtcdManager.Kubeadm || !HasQuorum || MemberList?.Count != 1)
        {
            return false;
        }

        return saved.Content.Members.Any(member => member.Id == MemberList[0].Id);
    }

    // Returns null unless the cluster needs those voters for a quorum.
    private string? DescribeUnlistedVoters()
    {
        if (!LacksStoredMajority)
        {
            return null;
        }

        return string.Join(", ", StoredVoters.Where(voter => !IsInTopology(voter)).Select(voter => $"{NameOf(voter)} at {voter.PeerUrls}"));

        static string NameOf(EtcdSnapshotMember voter) => voter.Name.Length == 0 ? "an unstarted voter" : voter.Name;
    }

    private bool IsInTopology(EtcdSnapshotMember stored)
        => Topology.Members.Any(member => member.Name == stored.Name || stored.PeerUrls.Contains(member.PeerUrl(Topology)));

    private HostContent ContentOf(HostFacts? host)
    {
        if (host is null)
        {
            return HostContent.Unreachable;
        }

        if (host.ClusterId is null)
        {
            return host.Etcd.ReadFailure is null ? HostContent.NoData : HostContent.Unreachable;
        }

        return HasOwnData(host) && !IsSuperseded(host) ? HostContent.OwnData : HostContent.OtherData;
    }
}
