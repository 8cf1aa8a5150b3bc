using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// A running cluster as it is at one moment, and since when it has been so: who votes by etcd's own list, which host is which member, what
/// is not known. Everything that may disturb it is decided on such a view (<see cref="QuorumRule"/>), never on what a topology or a
/// manifest says.
/// </summary>
internal sealed record ClusterView
{
    public required EtcdQuorum Quorum { get; init; }

    /// <summary>What the hosts told, by the topology's member; a host that was not asked, or did not answer, is missing.</summary>
    public required IReadOnlyDictionary<string, HostEtcd> Hosts { get; init; }

    /// <summary>The leader and its term where every member that serves names the same; else null.</summary>
    public (string LeaderId, ulong Term)? Leader { get; init; }

    /// <summary>The member that this leader has handed over to since, as it was asked to; null: none.</summary>
    public string? SuccessorId { get; init; }

    /// <summary>True when some member's data is corrupt.</summary>
    public bool IsCorrupt { get; init; }

    /// <summary>How long all that serve have served, under one leader and term, or the one it was asked to hand over to.</summary>
    public TimeSpan SteadyFor { get; init; }

    /// <summary>How long the quorum has surely been lost.</summary>
    public TimeSpan LostFor { get; init; }

    /// <summary>True when every host of the topology was looked at and none runs an etcd of it, and no member answers.</summary>
    public bool IsNothingRunning => Quorum is { IsListKnown: false, Serving: 0, Unknown: 0 }
        && Quorum.Topology.Members.All(IsDown);

    /// <summary>Whether the quorum is lost for more than the moment of an election or an overload.</summary>
    /// <param name="steady">Time a cluster must have been as it is; six times that where enough etcds run.</param>
    public bool IsQuorumLost(TimeSpan steady) => Quorum.HasQuorum == false && LostFor >= (TooFewRun ? steady : 6 * steady);

    /// <summary>True when a quorum cannot come about, as it is known that too few etcds run.</summary>
    public bool TooFewRun => Quorum.Members.Count(m => !m.IsLearner && !IsDown(m.Member)) < Quorum.Quorum;

    /// <summary>The member of the running cluster that a member of the topology is; null when it is none.</summary>
    public EtcdQuorumMember? Find(EtcdMember member) => Quorum.Members.FirstOrDefault(m => m.Member?.Name == member.Name);

    private bool IsDown(EtcdMember? member) => member is not null && Hosts.TryGetValue(member.Name, out HostEtcd? host) && !host.MayRun;

    /// <summary>The member to ask for all: the leader, where it can be asked. Null: none serves.</summary>
    public EtcdMember? Endpoint
        => Quorum.Members.Where(m => m is { Service: EtcdMemberService.Serving, Member: not null }).MaxBy(m => m.IsLeader)?.Member;

    /// <summary>True for a member that serves, and for a learner that does what learners do.</summary>
    public static bool Works(EtcdQuorumMember member)
        => member.Service == EtcdMemberService.Serving || member is { IsLearner: true, Health.Healthy: true };

    /// <summary>The minor of etcd that the data is of: from 3.6 on each member tells it; before, it is the oldest member's. Null: nobody
    /// told.</summary>
    public int? DataMinor => Quorum.Members.Max(m => EtcdImage.MinorOf(m.Health?.StorageVersion))
        ?? Quorum.Members.Min(m => EtcdImage.MinorOf(m.Health?.Version));

    /// <summary>The alarms that members have raised; such as NOSPACE, with which no write is taken.</summary>
    public IEnumerable<string> Alarms => Quorum.Members.SelectMany(m => m.Health?.Alarms ?? []).Distinct();

    /// <summary>The cluster as it is once some members serve that do not.</summary>
    public ClusterView WithHealthy(IReadOnlyCollection<EtcdMember> members) => this with
    {
        Quorum = Quorum with
        {
            Members =
            [
                .. Quorum.Members.Select(m => members.Any(mended => mended.Name == m.Member?.Name)
                    ? m with { Service = EtcdMemberService.Serving } : m),
            ],
        },
    };

    /// <summary>The same view, knowing how long it has been so.</summary>
    /// <param name="earlier">The view before; null: this is the first.</param>
    /// <param name="passed">Time between the two.</param>
    public ClusterView After(ClusterView? earlier, TimeSpan passed) => earlier is null ? this : this with
    {
        SteadyFor = IsLedAs(earlier) && Serving.SetEquals(earlier.Serving) ? earlier.SteadyFor + passed : TimeSpan.Zero,
        LostFor = Quorum.HasQuorum == false && earlier.Quorum.HasQuorum == false ? earlier.LostFor + passed : TimeSpan.Zero,
    };

    private bool IsLedAs(ClusterView earlier)
        => Leader is { } leader && (leader == earlier.Leader || leader == (earlier.SuccessorId, earlier.Leader?.Term + 1));

    private HashSet<string> Serving => [.. Quorum.Members.Where(m => m.Service == EtcdMemberService.Serving).Select(m => m.Name)];
}
