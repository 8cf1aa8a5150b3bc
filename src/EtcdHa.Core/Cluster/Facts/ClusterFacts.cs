using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Cluster.Facts;

/// <summary>
/// What a guard may know about a cluster: the staging folder, the hosts, etcd's answers, and the copies of the data. It is the only input
/// of the safety rules and of each operation's refusal. The verdicts about these facts are in typed parts, such as <see cref="Roles"/>.
/// </summary>
/// <param name="Hosts">The hosts that could be inspected. <see cref="HostErrors"/> has the reason for each of the others.</param>
internal record ClusterFacts(EtcdTopology Topology, StagedFacts Staged, IReadOnlyList<HostFacts> Hosts, DateTimeOffset Now)
{
    // A field would not work, because a copy made with "with" would keep its value.
    private static readonly ConditionalWeakTable<ClusterFacts, Verdicts> Cache = [];

    public bool AreHostsSkipped { get; init; }

    /// <summary>Why a host could not be inspected, by member name.</summary>
    public IReadOnlyDictionary<string, string> HostErrors { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Whether the cluster has had a quorum in the past, according to the etcd database of at least one member.</summary>
    public bool HasCommittedData { get; init; }

    /// <summary>What etcd reported. See <see cref="With"/>.</summary>
    public ClusterView View { get => field ?? ClusterView.NotQueried(Topology, "etcd was not queried"); private init; }

    /// <summary>Why etcd could not be queried at all, for example for lack of a client certificate; normally null.</summary>
    public EtcdHaException? EtcdFailure { get; init; }

    /// <summary>The ID of the cluster that has a quorum at the members' addresses; null if no cluster has.</summary>
    /// <remarks>
    /// <see cref="ClusterId"/> is the ID that is expected. <see cref="RunningClusterId"/> is the responding ID, unless only foreign hosts
    /// respond. The ID in <see cref="Quorum"/> is the responding ID, unless <see cref="IsOtherCluster"/> is true.
    /// </remarks>
    public string? RespondingClusterId { get; private init; }

    /// <summary>The ID of the etcd cluster that is running with a quorum on the topology's hosts; null if there is no quorum.</summary>
    public string? RunningClusterId { get; init; }

    /// <summary>Whether the cluster that responds at the members' addresses has a different ID than the topology.</summary>
    public bool IsOtherCluster { get; private init; }

    /// <summary>The running cluster's member list; null without a quorum.</summary>
    public IReadOnlyList<EtcdClusterMember>? MemberList { get; init; }

    /// <summary>The UID key and the revision of each healthy voter that answered, read after all other revisions.</summary>
    public Fact<IReadOnlyDictionary<EtcdMember, UidKey>> UidKeys { get; init; } = new NotRequested();

    /// <summary>The members' data hashes. A member that could not be compared has a row with the reason.</summary>
    public Fact<IReadOnlyList<EtcdDataComparison>> Comparison { get; init; } = new NotRequested();

    /// <summary>The size of each answering member's data, by member name.</summary>
    public Fact<IReadOnlyDictionary<string, ServedData>> Served { get; init; } = new NotRequested();

    public Fact<KubernetesUse> Kubernetes { get; init; } = new NotRequested();

    /// <summary>
    /// The members that answer, but are not in the topology, as <c>name at URL</c>. Requested if etcd's member list is unknown or outdated.
    /// </summary>
    public Fact<IReadOnlyList<string>> UnlistedMembers { get; init; } = new NotRequested();

    /// <summary>What the reachable hosts observe of the members that the workstation cannot reach, by member name.</summary>
    public Fact<IReadOnlyDictionary<string, UnreachableState>> UnreachableStates { get; init; } = new NotRequested();

    /// <summary>The backups in the folders that the operator named, of any cluster; null if no folder was named.</summary>
    public IReadOnlyList<EtcdBackup>? Backups { get; init; }

    /// <summary>The undamaged snapshots on the workstation, of any cluster.</summary>
    public IReadOnlyList<SavedSnapshot> Snapshots { get; init; } = [];

    public IReadOnlyList<UnusableFile> UnusableFiles { get; init; } = [];

    public HostRoles Roles => Cached.Roles;

    public HostClaims Claims => new(this);

    public MemberListFacts Membership => Cached.Membership;

    public DataVerdicts Data => Cached.Data;

    public DataCopies Copies => Cached.Copies;

    /// <summary>What the topology, the staging folder and the hosts' records know about the cluster.</summary>
    public ClusterIdentity Identity => Roles.Identity;

    /// <summary>The recorded revisions, and those of the backups on the workstation and of the unhealthy members' databases.</summary>
    public ClusterHistory History => Data.History;

    public MemberListVerdict ListVerdict => Membership.Verdict;

    /// <summary>
    /// The topology's cluster ID, or else the most common ID on the hosts that were installed from this topology. Null if the cluster has
    /// not been started yet.
    /// </summary>
    public string? ClusterId => Topology.ClusterId ?? Claims.Of(Hosts.Where(Roles.IsInstalledFromTopology), host => host.ClusterId)?.Value;

    /// <summary>Whether the cluster has ever had a quorum.</summary>
    public bool IsBootstrapped
        => Topology.ClusterId is not null || HasCommittedData || (RunningClusterId is not null && RunningClusterId == ClusterId);

    public int Majority => QuorumRule.MajorityOf(Topology.Members.Count);

    public EtcdQuorum Quorum => View.Quorum;

    /// <summary>Whether the topology's cluster has a quorum and has returned its member list.</summary>
    public bool HasQuorum => Quorum.Healthy > 0 && Quorum.IsMemberListKnown;

    /// <summary>The results of the health checks, without those that a member of another cluster answered.</summary>
    public IEnumerable<EtcdEndpointHealth> Health => Quorum.Members.Select(m => m.Health).OfType<EtcdEndpointHealth>()
        .Where(h => h.ClusterId == Quorum.ClusterId || h.ClusterId is null || Quorum.ClusterId is null);

    /// <summary>The hosts that were inspected and do not belong to another cluster.</summary>
    public IEnumerable<HostFacts> OwnHosts => Hosts.Where(h => Roles.Of(h) != HostRole.Foreign);

    public IEnumerable<HostFacts> Members => Hosts.Where(h => Roles.Of(h) == HostRole.Member);

    public IEnumerable<EtcdMember> Voters => Topology.Members.Where(member => View.Find(member) is not { IsLearner: true });

    /// <summary>The members whose hosts could not be inspected.</summary>
    public IEnumerable<EtcdMember> Unreachable => Topology.Members.Where(m => !AreHostsSkipped && HostOf(m) is null);

    /// <summary>The command line that updates the topology and the staging folder from the hosts.</summary>
    public CommandLine Refresh => CommandText.Refresh(Topology, Staged.Path);

    private Verdicts Cached => Cache.GetValue(this, facts => new(new(facts), new(facts), new(facts), new(facts)));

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

    /// <summary>Returns these facts with the files that the operator has named.</summary>
    public ClusterFacts WithFiles(IReadOnlyList<EtcdBackup>? backups, IReadOnlyList<SavedSnapshot> snapshots)
        => this with { Backups = backups, Snapshots = snapshots };

    /// <summary>Returns what would be known if a host had not answered. It shows whether a verdict rests on that host alone.</summary>
    public ClusterFacts Without(HostFacts host) => this with { Hosts = [.. Hosts.Where(other => other != host)] };

    public HostFacts? HostOf(EtcdMember member) => Hosts.FirstOrDefault(h => h.Member.Name == member.Name);

    /// <inheritdoc cref="EtcdManifest.ImageOf" path="/summary"/>
    public string ImageOf(EtcdMember member)
        => EtcdManifest.ImageOf(Topology, HostOf(member)?.Etcd.Manifest ?? HostOf(member)?.Etcd.Stopped);

    public bool IsForeign(EtcdMember member) => HostOf(member) is { } host && Roles.Of(host) == HostRole.Foreign;

    /// <summary>Checks whether a member's etcd has answered the workstation as this cluster, with or without a quorum.</summary>
    public bool Answers(EtcdMember member)
        => ClusterId is not null && View.Answers.Any(row => row.Member?.Name == member.Name && row.ClusterId == ClusterId);

    /// <summary>Checks whether a member is a healthy voter or a healthy learner.</summary>
    public bool IsHealthy(EtcdMember member) => View.IsHealthy(member);

    /// <summary>Checks whether a member gets the cluster's writes. A learner passes its health check even without a quorum.</summary>
    public bool IsUpToDate(EtcdMember member) => IsHealthy(member) && (HasQuorum || IsListedAsVoter(member));

    public bool IsListedAsVoter(EtcdMember member) => View.Find(member) is { IsLearner: false };

    private sealed record Verdicts(HostRoles Roles, DataVerdicts Data, MemberListFacts Membership, DataCopies Copies);
}
