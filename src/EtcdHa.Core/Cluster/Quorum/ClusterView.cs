using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// The observed state of a running cluster: its member list, its hosts, and how long this state has lasted. <see cref="QuorumRule"/>
/// decides from this alone, never from a topology or a manifest.
/// </summary>
internal sealed record ClusterView
{
    public required EtcdQuorum Quorum { get; init; }

    /// <summary>Keyed by member name. A host that was not queried or did not respond has no entry.</summary>
    public required IReadOnlyDictionary<string, HostEtcd> Hosts { get; init; }

    /// <summary>The result of the health check at each topology member's client URL, whichever member answered there.</summary>
    public IReadOnlyList<EtcdEndpointHealth> Answers { get; init; } = [];

    /// <summary>The groups of members that have a leader. <see cref="Quorum"/> describes the first one.</summary>
    public IReadOnlyList<ClusterSide> Sides { get; init; } = [];

    /// <summary>etcd's member list; null if no member returned it.</summary>
    public IReadOnlyList<EtcdClusterMember>? MemberList => Quorum.IsMemberListKnown ? [.. Quorum.Members.Select(EntryOf)] : null;

    /// <summary>The leader and its term if all healthy members agree on them; otherwise null.</summary>
    public (string LeaderId, ulong Term)? Leader { get; init; }

    /// <summary>The ID of the member to which EtcdHa transferred the leadership after this observation; otherwise null.</summary>
    public string? SuccessorId { get; init; }

    /// <summary>Whether a healthy member reports the CORRUPT alarm.</summary>
    public bool IsCorrupt { get; init; }

    /// <summary>
    /// How long the set of healthy members, the leader and the term have been unchanged. A requested leadership transfer does not count as
    /// a change.
    /// </summary>
    public TimeSpan StableFor { get; init; }

    /// <summary>How long the cluster has been continuously observed without a quorum.</summary>
    public TimeSpan LostFor { get; init; }

    /// <summary>Whether no member responds, and every host was inspected and has no etcd process of this cluster.</summary>
    public bool IsNothingRunning => Quorum is { IsMemberListKnown: false, Healthy: 0, Unknown: 0 }
        && Quorum.Topology.Members.All(IsDown);

    /// <summary>Whether no member has answered a read in time, although one reports a leader. The quorum is then unknown.</summary>
    public bool IsTooSlow => Quorum.Healthy == 0 && Answers.Any(row => row is { IsSlow: true, LeaderId: not null });

    public static ClusterView NotQueried(EtcdTopology topology, string reason) => new()
    {
        Hosts = new Dictionary<string, HostEtcd>(),
        Quorum = new()
        {
            Topology = topology,
            IsMemberListKnown = false,
            Problems = [reason],
            Members =
            [
                .. topology.Members.Select(
                    m => new EtcdQuorumMember { Name = m.Name, Member = m, ServingState = EtcdServingState.Unknown, Reason = reason }),
            ],
        },
    };

    /// <summary>Checks whether the quorum has been missing for too long to be explained by an election or a brief overload.</summary>
    /// <param name="stabilityPeriod">The time required if too few voters run. Otherwise, six times as long is required.</param>
    public bool IsQuorumLost(TimeSpan stabilityPeriod)
        => Quorum.HasQuorum == false && LostFor >= (TooFewRun ? stabilityPeriod : 6 * stabilityPeriod);

    /// <summary>Whether so many voters are known to be down that a quorum is impossible.</summary>
    public bool TooFewRun => Quorum.Members.Count(m => !m.IsLearner && !IsDown(m.Member)) < Quorum.Quorum;

    /// <summary>Returns the cluster member that matches a topology member; null if the cluster has no such member.</summary>
    public EtcdQuorumMember? Find(EtcdMember member) => Quorum.Members.FirstOrDefault(m => m.Member?.Name == member.Name);

    private bool IsDown(EtcdMember? member) => member is not null && Hosts.TryGetValue(member.Name, out HostEtcd? host) && !host.MayRun;

    /// <summary>
    /// The member for cluster-wide requests: a healthy member of the topology, preferably the leader. Null if there is none.
    /// </summary>
    public EtcdMember? Endpoint
        => Quorum.Members.Where(m => m is { ServingState: EtcdServingState.Serving, Member: not null }).MaxBy(m => m.IsLeader)?.Member;

    public static bool IsHealthy(EtcdQuorumMember member)
        => member.ServingState == EtcdServingState.Serving || member is { IsLearner: true, Health.Healthy: true };

    /// <summary>Checks whether a member of the topology is in the member list, and is healthy.</summary>
    public bool IsHealthy(EtcdMember member) => Find(member) is { } entry && IsHealthy(entry);

    /// <summary>
    /// The data format as an etcd minor version: 5 means etcd 3.5. etcd 3.6 and later report it as the storage version; for older clusters,
    /// it is the lowest version among the members. Null if no member reported a version.
    /// </summary>
    public int? DataMinor => Quorum.Members.Max(m => EtcdImage.MinorOf(m.Health?.StorageVersion))
        ?? Quorum.Members.Min(m => EtcdImage.MinorOf(m.Health?.Version));

    /// <summary>
    /// etcd's error if a healthy member refuses to report its status; otherwise null. The leader and the database size are then unknown.
    /// </summary>
    public string? StatusRefusal => Quorum.Members
        .Where(m => m is { ServingState: EtcdServingState.Serving, Health.StatusError.Length: > 0 })
        .Select(m => $"etcd refuses to report the status of {m.Name}: {m.Health!.StatusError}").FirstOrDefault();

    /// <summary>Whether the responding members run the same etcd version. Different versions compute different data hashes.</summary>
    public bool HasOneVersion => Quorum.Members.Select(m => m.Health?.Version).OfType<string>().Distinct().Count() <= 1;

    /// <summary>The active alarms, such as NOSPACE, which blocks writes.</summary>
    public IEnumerable<string> Alarms => Quorum.Members.SelectMany(m => m.Health?.Alarms ?? []).Distinct();

    public ClusterView WithHealthy(IReadOnlyCollection<EtcdMember> members) => this with
    {
        Quorum = Quorum with
        {
            Members =
            [
                .. Quorum.Members.Select(m => members.Any(repaired => repaired.Name == m.Member?.Name)
                    ? m with { ServingState = EtcdServingState.Serving } : m),
            ],
        },
    };

    /// <summary>
    /// Returns a copy whose <see cref="StableFor"/> and <see cref="LostFor"/> continue from the previous observation, or are zero if their
    /// condition no longer holds.
    /// </summary>
    /// <param name="passed">The time between the two observations.</param>
    public ClusterView After(ClusterView? earlier, TimeSpan passed) => earlier is null ? this : this with
    {
        StableFor = HasSameLeaderAs(earlier) && Serving.SetEquals(earlier.Serving) ? earlier.StableFor + passed : TimeSpan.Zero,
        LostFor = Quorum.HasQuorum == false && earlier.Quorum.HasQuorum == false ? earlier.LostFor + passed : TimeSpan.Zero,
    };

    private static EtcdClusterMember EntryOf(EtcdQuorumMember member) => member.HasStarted
        ? new(member.Id ?? "", member.Name, member.PeerUrls, member.LacksClientUrl ? [] : [member.Health?.Endpoint ?? ""], member.IsLearner)
        : new(member.Id ?? "", "", member.PeerUrls, [], member.IsLearner);

    private bool HasSameLeaderAs(ClusterView earlier)
        => Leader is { } leader && (leader == earlier.Leader || leader == (earlier.SuccessorId, earlier.Leader?.Term + 1));

    private HashSet<string> Serving => [.. Quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving).Select(m => m.Name)];
}
