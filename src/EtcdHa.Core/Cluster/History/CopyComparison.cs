namespace EtcdHa.Core.Cluster.History;

/// <summary>Why one copy of the data is a better source for a restore than another, why it is not, or why nothing shows that.</summary>
internal enum CopyReason
{
    /// <summary>Better: it has a higher revision on the same timeline.</summary>
    HigherRevision,

    /// <summary>Better: its timeline has followed that of the other copy.</summary>
    LaterTimeline,

    /// <summary>Better, although older: the further writes of the other copy are those that a restore has discarded.</summary>
    LacksDiscardedWrites,

    /// <summary>Better: it is part of the cluster's history, and a restore has discarded the other copy, on another timeline.</summary>
    OtherWasRolledBack,

    /// <summary>Not better: it has no higher revision, and nothing else speaks for it.</summary>
    NoHigherRevision,

    /// <summary>Not better: the timeline of the other copy has followed its own.</summary>
    EarlierTimeline,

    /// <summary>Not better: a restore has discarded its writes on purpose.</summary>
    RolledBack,

    /// <summary>Only the operator can say: one of the revisions could not be read.</summary>
    UnknownRevision,

    /// <summary>Only the operator can say: nothing records how one of the copies is related to the cluster.</summary>
    UnknownTimeline,

    /// <summary>Only the operator can say: the copies are on different branches, as after a break or a rehearsal.</summary>
    OtherTimeline,
}

/// <summary>The answer to "Is this copy better than that one?". The status and the restore both get it from here.</summary>
/// <param name="HasHigherRevision">Between timelines, this is only a hint for the operator.</param>
internal sealed record CopyComparison(CopyReason Reason, bool HasHigherRevision)
{
    public bool IsBetter => Reason
        is CopyReason.HigherRevision or CopyReason.LaterTimeline or CopyReason.LacksDiscardedWrites or CopyReason.OtherWasRolledBack;

    public bool NeedsOperator => Reason is CopyReason.UnknownRevision or CopyReason.UnknownTimeline or CopyReason.OtherTimeline;

    public bool MayBeBetter => IsBetter || NeedsOperator;

    /// <param name="copy">Null if its revision is unknown.</param>
    /// <param name="other">Null if its revision is unknown.</param>
    public static CopyComparison Compare(ClusterHistory history, KnownRevision? copy, KnownRevision? other)
    {
        if (copy is null || other is null)
        {
            return new(CopyReason.UnknownRevision, HasHigherRevision: false);
        }

        return new(FindReason(history, copy, other), copy.Revision > other.Revision);
    }

    private static CopyReason FindReason(ClusterHistory history, KnownRevision copy, KnownRevision other)
    {
        (Relation relation, int depth, _) = history.RankOf(copy);
        (Relation otherRelation, int otherDepth, _) = history.RankOf(other);
        bool isHigher = copy.Revision > other.Revision;
        bool isSameTimeline = copy.Timeline?.Is(other.Timeline) == true;

        // Within a timeline, the revision decides, unless the copy with the higher one is from after a break or was rolled back.
        bool hasWorseRelation = relation < otherRelation;
        bool hasBetterRelation = relation > otherRelation;
        if (isSameTimeline && isHigher && !hasWorseRelation)
        {
            return CopyReason.HigherRevision;
        }

        if (isSameTimeline && !isHigher && !hasBetterRelation)
        {
            return CopyReason.NoHigherRevision;
        }

        bool descendsFromOther = !isSameTimeline && other.Timeline is not null && copy.Timeline?.Includes(other.Timeline) == true;
        if (relation == Relation.History && descendsFromOther)
        {
            return CopyReason.LaterTimeline;
        }

        // The one exception to "revisions order the data only within a timeline": only a higher revision could speak for a copy of
        // unknown origin. Without this, every old snapshot of another tool would raise a question.
        if (relation == Relation.Unknown && !isHigher)
        {
            return CopyReason.NoHigherRevision;
        }

        if (relation == Relation.Unknown || otherRelation == Relation.Unknown)
        {
            return CopyReason.UnknownTimeline;
        }

        if (IsOnBranch(relation) || IsOnBranch(otherRelation))
        {
            return CopyReason.OtherTimeline;
        }

        if (relation == Relation.RolledBack && otherRelation == Relation.History)
        {
            return CopyReason.RolledBack;
        }

        if (relation == Relation.History && otherRelation == Relation.RolledBack)
        {
            return isSameTimeline ? CopyReason.LacksDiscardedWrites : CopyReason.OtherWasRolledBack;
        }

        // Two timelines have the same depth if a member's data is on one that nothing has recorded, as after a restore by hand.
        if (depth == otherDepth)
        {
            return CopyReason.OtherTimeline;
        }

        return depth > otherDepth ? CopyReason.LaterTimeline : CopyReason.EarlierTimeline;
    }

    private static bool IsOnBranch(Relation relation) => relation is Relation.AfterBreak or Relation.Elsewhere;
}
