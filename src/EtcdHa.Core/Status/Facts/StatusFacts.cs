using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Status.Facts;

/// <summary>The facts of the guards, and what only the diagnosis and its views read. No guard can name this type.</summary>
internal sealed record StatusFacts : ClusterFacts
{
    public static readonly TimeSpan LongestTimeout = TimeSpan.FromMinutes(5);

    public StatusFacts(EtcdTopology topology, StagedFacts staged, IReadOnlyList<ExaminedHost> hosts, DateTimeOffset now)
        : base(topology, staged, hosts, now)
    {
    }

    public StatusFacts(ClusterFacts facts)
        : base(facts) => Hosts = Examined(facts.Hosts);

    public new IReadOnlyList<ExaminedHost> Hosts { get => Examined(base.Hosts); init => base.Hosts = value; }

    /// <inheritdoc cref="ClusterFacts.OwnHosts"/>
    public new IEnumerable<ExaminedHost> OwnHosts => base.OwnHosts.Cast<ExaminedHost>();

    public new IEnumerable<ExaminedHost> Members => base.Members.Cast<ExaminedHost>();

    /// <summary>Whether the hosts were compared with the topology, as for -Detailed.</summary>
    public bool IsDetailed { get; init; }

    /// <summary>The first backup folder that the operator named.</summary>
    public string? BackupFolder { get; init; }

    /// <summary>The changes that would make the hosts match the topology.</summary>
    public Fact<EtcdPlan> Drift { get; init; } = new NotRequested();

    /// <summary>Whether etcd was not queried, because the reachable hosts have only keys under another CA.</summary>
    public bool LacksTrustedKey => EtcdFailure?.Id == EtcdError.ClientCertificateUntrusted;

    /// <summary>Why nothing could be observed, for example because the staging folder is unreadable; normally null.</summary>
    public string? Failure { get; init; }

    /// <summary>The members that answer through an SSH tunnel, but not directly.</summary>
    public IReadOnlyList<EtcdMember> Tunneled { get; init; } = [];

    /// <summary>The time that the status was given; null if the facts are those of a command.</summary>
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
            if (Kubernetes.OrNull is not { } use || Topology.HasNoControlPlane())
            {
                return [];
            }

            IEnumerable<string> listed = ControlPlane.SelectMany(host => host.Addresses);
            return [.. use.Addresses.Except(listed).Take(MostHosts.MaxAddresses)];
        }
    }

    /// <summary>The state of the scheduled backups; null if there is no schedule or the hosts were not queried.</summary>
    public EtcdBackupSchedule? Schedule { get; init; }

    /// <summary>The lost hosts that are no members, and that serve the cluster ID that they had.</summary>
    public IReadOnlyList<LostHost> ReturnedHosts { get; init; } = [];

    /// <summary>Whether every running member waits for its first quorum. False if no member is running.</summary>
    public bool AreAllAwaitingFirstQuorum
    {
        get
        {
            ExaminedHost[] running = [.. OwnHosts.Where(host => host.Etcd.IsRunning)];
            return running.Length > 0 && running.All(host => host.IsAwaitingFirstQuorum);
        }
    }

    /// <summary>Whether the CA key is in the staging folder, or can be downloaded from a host.</summary>
    public bool IsCaKeyAvailable => Staged.HasCaKey || OwnHosts.Any(host => host.AppliedSettings.HasCaKey);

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

    public bool Runs(EtcdMember member) => HostOf(member)?.Etcd.IsRunning == true;

    /// <summary>Checks whether the kubelet starts a member's etcd again whenever it exits.</summary>
    public bool IsKeptRunning(EtcdMember member) => HostOf(member)?.Etcd is { Manifest: not null, IsKubeletRunning: true };

    /// <summary>Checks whether a member's etcd runs, but can be reached neither directly nor through SSH.</summary>
    public bool IsRouteBlocked(EtcdMember member)
        => HostOf(member) is { Etcd.IsRunning: true } && View.Find(member) is { Health.IsRouteBlocked: true };

    /// <summary>Checks whether etcd panics on the member's data.</summary>
    public bool IsDamaged(EtcdMember member) => HostOf(member)?.IsDamaged == true;

    /// <summary>The public model cannot name this type, so a status holds its facts as an object. Null if it has none.</summary>
    public static StatusFacts? Behind(EtcdClusterStatus status) => status.Facts as StatusFacts;

    public new ExaminedHost? HostOf(EtcdMember member) => (ExaminedHost?)base.HostOf(member);

    /// <inheritdoc cref="ClusterFacts.With"/>
    public new StatusFacts With(ClusterView view) => (StatusFacts)base.With(view);

    private static IReadOnlyList<ExaminedHost> Examined(IReadOnlyList<HostFacts> hosts)
        => hosts as IReadOnlyList<ExaminedHost> ?? [.. hosts.Select(host => host as ExaminedHost ?? new(host))];
}
