using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Whether a restore of a copy could give the cluster data that it lacks.</summary>
internal static class CopyVerdict
{
    /// <summary>Checks whether a copy is the data that the cluster serves.</summary>
    public static bool IsInUse(StatusFacts facts, DataCopy copy)
    {
        if (copy is not MemberCopy member || !facts.HasQuorum || !facts.IsHealthy(member.Host))
        {
            return false;
        }

        // For a healthy member, HasUidKey is set only if another member lacks the key. Its data then differs from that member's.
        bool keepsKeyThatOthersLost = copy.Known?.HasUidKey == true;
        return !keepsKeyThatOthersLost;
    }

    /// <summary>Checks whether a restore of a copy could give the cluster data that it lacks.</summary>
    public static bool IsUseful(StatusFacts facts, DataCopy copy) => WhyNotUseful(facts, copy) is null;

    private static string? WhyNotUseful(StatusFacts facts, DataCopy copy)
    {
        if (copy is not MemberCopy member)
        {
            return WhyFileIsNotUseful(facts, copy) ?? WhyTimelineIsNotUseful(facts, copy);
        }

        if (!member.IsReadable)
        {
            return facts.NeedsRollback ? "data that cannot be read is no reason to stop members that serve clients" : null;
        }

        return WhyMemberIsNotUseful(facts, member) ?? WhyTimelineIsNotUseful(facts, copy);
    }

    private static string? WhyMemberIsNotUseful(StatusFacts facts, MemberCopy copy)
    {
        if (IsInUse(facts, copy))
        {
            return "the cluster serves this data";
        }

        if (facts.Membership.IsSplit)
        {
            return "each side of a split has its own step";
        }

        if (facts.ListVerdict.Is(MemberListDoubt.StartedAlone))
        {
            return "no reachable node has other data than the node that has started alone";
        }

        // Data with the UID key may be from before the loss, even if the cluster has reached a higher revision since.
        bool mayBeFromBeforeLoss = copy.Known?.HasUidKey == true;
        if (facts.Data.Break is { } loss && !mayBeFromBeforeLoss && copy.Revision <= loss.Revision)
        {
            return "the member has lost the same data as the cluster";
        }

        if (facts.Topology.MemberListGuessed && copy.Revision <= KnownRevision.Empty)
        {
            return "the member is empty, and a node outside the topology may have the data";
        }

        return null;
    }

    private static string? WhyFileIsNotUseful(StatusFacts facts, DataCopy copy)
    {
        if (copy.Revision <= KnownRevision.Empty)
        {
            return "the copy is empty";
        }

        if (copy.Owner == Ownership.Foreign)
        {
            return "the copy is from another cluster";
        }

        if (copy.Owner == Ownership.Unknown && !facts.SharesMember(copy))
        {
            return "nothing links the copy to this cluster";
        }

        // If a break is on record, the copy's timeline shows whether it is from before or after that start.
        bool hasStartedAlone = facts.ListVerdict.Is(MemberListDoubt.StartedAlone) && facts.Data.Break is null;
        if (hasStartedAlone && copy.Owner == Ownership.Ours && copy.StoredMembers?.Count == 1)
        {
            return "the copy has one member, so it was made after the node started alone";
        }

        return null;
    }

    private static string? WhyTimelineIsNotUseful(StatusFacts facts, DataCopy copy)
    {
        if (copy.Relation == Relation.Elsewhere)
        {
            return facts.Copies.MayBeFromRealRecovery(copy) ? null : "the copy is from a rehearsal";
        }

        if (copy.Relation == Relation.AfterBreak)
        {
            if (facts.Data.Break is not null)
            {
                return "the cluster already serves the data from after the loss";
            }

            bool isBreakOfCurrentTimeline = copy.Timeline?.WithoutOpenBreak.Is(facts.History.Current) == true;
            return isBreakOfCurrentTimeline ? null : "a restore has already dealt with this loss";
        }

        if (facts.Data.Break is { HasOldData: true } loss)
        {
            return copy.Revision > loss.Revision ? null : "the cluster has gone back in time, but not behind this copy";
        }

        return null;
    }
}
