using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Membership;

/// <summary>Holds etcd's member list as it was before a membership change, and compares that list with the topology.</summary>
internal sealed class MemberList(ClusterContext context, EtcdQuorum cluster)
{
    public EtcdQuorum Cluster => cluster;

    /// <summary>The topology before the membership change. Its ClusterId is set to the ID that the running cluster reports.</summary>
    public EtcdTopology Current => context.Topology with { ClusterId = cluster.ClusterId };

    /// <summary>Returns the single element of <paramref name="members"/>. Throws if there is no member or more than one.</summary>
    /// <exception cref="EtcdTopologyException"><c>SingleMemberRequired</c>.</exception>
    public static EtcdMember OneOf(ClusterContext context, IReadOnlyList<EtcdMember> members) => members is [{ } one] ? one
        : throw new EtcdTopologyException(EtcdError.SingleMemberRequired, string.Join(", ", members)) { Subject = context.Topology };

    /// <summary>Reads the member list from the running cluster.</summary>
    /// <exception cref="EtcdClusterException"><c>MemberListUnavailable</c>: no member returned the list.</exception>
    public static async Task<MemberList> ReadAsync(ClusterContext context, CancellationToken cancellationToken)
    {
        EtcdQuorum found = (await context.ObserveAsync([], cancellationToken)).Quorum;
        return found.IsMemberListKnown ? new(context, found)
            : throw new EtcdClusterException(EtcdError.MemberListUnavailable, context.Topology, string.Join("; ", found.Problems))
            {
                Subject = found,
            };
    }

    /// <summary>
    /// Reads etcd's member list before one member is changed. Throws if any other member is a learner, or does not have the address that
    /// the topology specifies.
    /// </summary>
    /// <param name="before">The member's definition before the change.</param>
    /// <param name="after">The member's definition after the change. If an earlier attempt at the change was interrupted, etcd's member
    /// list may already match this definition.</param>
    /// <exception cref="EtcdClusterException"><c>MemberListUnavailable</c>, <c>MemberListMismatch</c>.</exception>
    public static async Task<MemberList> ReadAsync(
        ClusterContext context, EtcdMember before, EtcdMember after, CancellationToken cancellationToken)
    {
        MemberList list = await ReadAsync(context, cancellationToken);

        // Throw if the staging folder has no CA. Without this check, installing the member would create a new CA, and the other members
        // would not trust the member's certificates.
        context.Staging.Ca.Read(context.Clock.GetUtcNow());
        string[] differences = [.. MemberListRule.Differences(list.Cluster, before, after)];
        return differences.Length == 0 ? list : throw list.Differs(string.Join("; ", differences));
    }

    /// <summary>Finds the entry in etcd's member list that has the peer URL of the given member of the topology.</summary>
    public EtcdQuorumMember? Find(EtcdMember member) => MemberListRule.Find(cluster, member);

    /// <summary>
    /// Returns the entry in etcd's member list for a voting member that is being changed. The entry may have the peer URL from either
    /// before or after the change.
    /// </summary>
    /// <exception cref="EtcdClusterException"><c>MemberListMismatch</c>: the member is not listed, or is a learner.</exception>
    public EtcdQuorumMember Voter(EtcdMember before, EtcdMember after)
        => (Find(before) ?? Find(after)) is { IsLearner: false } found ? found : throw Differs($"{before} is not a voting member");

    /// <summary>
    /// Returns a validated copy of the topology in which the member <paramref name="before"/> is replaced by <paramref name="after"/>.
    /// </summary>
    public EtcdTopology With(EtcdMember before, EtcdMember after) => Validated(Current with
    {
        CaKeyHost = Current.HoldsCaKey(before) ? after.Name : Current.CaKeyHost,
        Members = [.. Current.Members.Select(m => m == before ? after : m)],
    });

    /// <summary>Validates a topology, reports any validation warnings to the user, and returns the validated topology.</summary>
    public EtcdTopology Validated(EtcdTopology desired)
    {
        ValidatedTopology validated = TopologyRules.Validate(desired);
        validated.Warnings.ToList().ForEach(context.Events.Warning);
        return validated.Topology;
    }

    public EtcdClusterException Differs(string difference)
        => new(EtcdError.MemberListMismatch, context.Topology, difference, CommandText.Refresh(context.Topology, context.StagingPath))
        {
            Subject = cluster,
        };
}
