using EtcdHa.Core.Engine;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Membership;

/// <summary>etcd's member list before a change, compared with the topology.</summary>
internal sealed class MemberList(ClusterContext context, EtcdQuorum cluster)
{
    public EtcdQuorum Cluster => cluster;

    /// <summary>The current topology, with the running cluster's ID.</summary>
    public EtcdTopology Current => context.Topology with { ClusterId = cluster.ClusterId };

    /// <exception cref="EtcdTopologyException"><c>SingleMemberRequired</c>.</exception>
    public static EtcdMember OneOf(ClusterContext context, IReadOnlyList<EtcdMember> members) => members is [{ } one] ? one
        : throw new EtcdTopologyException(EtcdError.SingleMemberRequired, string.Join(", ", members)) { Subject = context.Topology };

    /// <exception cref="EtcdClusterException"><c>MemberListUnavailable</c>.</exception>
    public static async Task<MemberList> ReadAsync(ClusterContext context, CancellationToken cancellationToken)
    {
        EtcdQuorum found = (await context.ObserveAsync([], cancellationToken)).Quorum;
        return found.IsMemberListKnown ? new(context, found)
            : throw new EtcdClusterException(EtcdError.MemberListUnavailable, context.Topology, string.Join("; ", found.Problems))
            {
                Subject = found,
            };
    }

    /// <summary>Reads the member list, and requires that every other member is a voter at the address that the topology lists.</summary>
    /// <param name="before">The member that is to change.</param>
    /// <param name="after">The same member as an interrupted run may have left it.</param>
    /// <exception cref="EtcdClusterException"><c>MemberListUnavailable</c>, <c>MemberListMismatch</c>.</exception>
    public static async Task<MemberList> ReadAsync(
        ClusterContext context, EtcdMember before, EtcdMember after, CancellationToken cancellationToken)
    {
        MemberList list = await ReadAsync(context, cancellationToken);

        // Require the existing CA. Without it, the installation would create a new CA that no member trusts.
        context.Staging.Ca.Read(context.Clock.GetUtcNow());
        EtcdMember[] expected = [.. context.Topology.Members.Where(m => m.Name != before.Name)];
        string[] differences =
        [
            .. list.Cluster.Members.Except([list.Find(before), list.Find(after)]).OfType<EtcdQuorumMember>()
                .Where(m => m.IsLearner || !expected.Any(e => list.Find(e) == m))
                .Select(m => $"{m.Name} ({string.Join(", ", m.PeerUrls)}) is {(m.IsLearner ? "a learner" : "not in the topology")}"),
            .. expected.Where(m => list.Find(m) is null).Select(m => $"{m} is not a member at {m.PeerUrl(context.Topology)}"),
        ];
        return differences.Length == 0 ? list : throw list.Differs(string.Join("; ", differences));
    }

    /// <summary>Finds a member's entry by its peer URL, because its name may now belong to another member.</summary>
    public EtcdQuorumMember? Find(EtcdMember member)
        => cluster.Members.FirstOrDefault(m => m.PeerUrls.Contains(member.PeerUrl(cluster.Topology)));

    /// <summary>Returns the entry of a voter that keeps its ID through the change.</summary>
    /// <exception cref="EtcdClusterException"><c>MemberListMismatch</c>: the member is not listed, or is a learner.</exception>
    public EtcdQuorumMember Voter(EtcdMember before, EtcdMember after)
        => (Find(before) ?? Find(after)) is { IsLearner: false } found ? found : throw Differs($"{before} is not a voting member");

    /// <summary>Returns the validated topology with one member changed.</summary>
    public EtcdTopology With(EtcdMember before, EtcdMember after) => Validated(Current with
    {
        CaKeyHost = Current.HoldsCaKey(before) ? after.Name : Current.CaKeyHost,
        Members = [.. Current.Members.Select(m => m == before ? after : m)],
    });

    /// <summary>Validates a topology, and reports its warnings.</summary>
    public EtcdTopology Validated(EtcdTopology desired)
    {
        ValidatedTopology validated = TopologyRules.Validate(desired);
        validated.Warnings.ToList().ForEach(context.Events.Warning);
        return validated.Topology;
    }

    public EtcdClusterException Differs(string difference)
        => new(EtcdError.MemberListMismatch, context.Topology, difference, RefreshCommand.For(context.Topology, context.StagingPath))
        {
            Subject = cluster,
        };
}
