using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// The state of a running cluster at one moment, and how long that state has lasted: the voters in etcd's member list, the host of each
/// member, and what is unknown. <see cref="QuorumRule"/> decides every disruption from this view, never from a topology or a manifest.
/// </summary>
internal sealed record ClusterView
{
    public required EtcdQuorum Quorum { get; init; }

    /// <summary>The host facts by topology member name. Hosts that were not queried or did not respond are missing.</summary>
    public required IReadOnlyDictionary<string, HostEtcd> Hosts { get; init; }

    /// <summary>The leader and its term if all healthy members agree on them; otherwise null.</summary>
    public (string LeaderId, ulong Term)? Leader { get; init; }

    /// <summary>
    /// The ID of the member to which leadership was transferred on request after this observation; null if there was no transfer.
    /// </summary>
    public string? SuccessorId { get; init; }

    /// <summary>Whether a healthy member reports the CORRUPT alarm.</summary>
    public bool IsCorrupt { get; init; }

    /// <summary>
    /// How long the set of healthy members, the leader and the term have been unchanged. A requested leadership transfer does not count as
    /// a change.
    /// </summary>
    public TimeSpan StableFor { get; init; }

    /// <summary>How long the quorum is known to have been lost.</summary>
    public TimeSpan LostFor { get; init; }

    /// <summary>Whether no member responds and every host of the topology was inspected and runs no etcd of this cluster.</summary>
    public bool IsNothingRunning => Quorum is { IsMemberListKnown: false, Serving: 0, Unknown: 0 }
        && Quorum.Topology.Members.All(IsDown);

    /// <summary>Checks whether the quorum has been lost for longer than an election or a brief overload would explain.</summary>
    /// <param name="steady">How long the quorum must have been lost. Six times this period applies if enough etcd processes are
    /// running.</param>
    public bool IsQuorumLost(TimeSpan steady) => Quorum.HasQuorum == false && LostFor >= (TooFewRun ? steady : 6 * steady);

    /// <summary>Whether so many voters are known to be down that a quorum is impossible.</summary>
    public bool TooFewRun => Quorum.Members.Count(m => !m.IsLearner && !IsDown(m.Member)) < Quorum.Quorum;

    /// <summary>Returns the cluster member that matches a topology member; null if the cluster has no such member.</summary>
    public EtcdQuorumMember? Find(EtcdMember member) => Quorum.Members.FirstOrDefault(m => m.Member?.Name == member.Name);

    private bool IsDown(EtcdMember? member) => member is not null && Hosts.TryGetValue(member.Name, out HostEtcd? host) && !host.MayRun;

    /// <summary>The healthy topology member to send cluster-wide requests to, preferably the leader; null if there is none.</summary>
    public EtcdMember? Endpoint
        => Quorum.Members.Where(m => m is { ServingState: EtcdServingState.Serving, Member: not null }).MaxBy(m => m.IsLeader)?.Member;

    /// <summary>Checks whether a member is a healthy voter or a healthy learner.</summary>
    public static bool IsHealthy(EtcdQuorumMember member)
        => member.ServingState == EtcdServingState.Serving || member is { IsLearner: true, Health.Healthy: true };

    /// <summary>
    /// The etcd minor version of the data. From 3.6 on, members report it as their storage version. Before 3.6 it is the lowest member
    /// version. Null if no member reported a version.
    /// </summary>
    public int? DataMinor => Quorum.Members.Max(m => EtcdImage.MinorOf(m.Health?.StorageVersion))
        ?? Quorum.Members.Min(m => EtcdImage.MinorOf(m.Health?.Version));

    /// <summary>The active alarms, such as NOSPACE, which blocks writes.</summary>
    public IEnumerable<string> Alarms => Quorum.Members.SelectMany(m => m.Health?.Alarms ?? []).Distinct();

    /// <summary>Returns the view as it would be if the given members were healthy.</summary>
    public ClusterView WithHealthy(IReadOnlyCollection<EtcdMember> members) => this with
    {
        Quorum = Quorum with
        {
            Members =
            [
                .. Quorum.Members.Select(m => members.Any(fixedByInstall => fixedByInstall.Name == m.Member?.Name)
                    ? m with { ServingState = EtcdServingState.Serving } : m),
            ],
        },
    };

    /// <summary>Returns this view with <see cref="StableFor"/> and <see cref="LostFor"/> continued from the previous view.</summary>
    /// <param name="earlier">The previous view; null if this is the first.</param>
    /// <param name="passed">The time between the two views.</param>
    public ClusterView After(ClusterView? earlier, TimeSpan passed) => earlier is null ? this : this with
    {
        StableFor = HasSameLeaderAs(earlier) && Serving.SetEquals(earlier.Serving) ? earlier.StableFor + passed : TimeSpan.Zero,
        LostFor = Quorum.HasQuorum == false && earlier.Quorum.HasQuorum == false ? earlier.LostFor + passed : TimeSpan.Zero,
    };

    private bool HasSameLeaderAs(ClusterView earlier)
        => Leader is { } leader && (leader == earlier.Leader || leader == (earlier.SuccessorId, earlier.Leader?.Term + 1));

    private HashSet<string> Serving => [.. Quorum.Members.Where(m => m.ServingState == EtcdServingState.Serving).Select(m => m.Name)];
}
