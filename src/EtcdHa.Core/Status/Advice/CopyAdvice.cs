using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Describes the copies of the data for the status.</summary>
internal static class CopyAdvice
{
    /// <summary>Returns a copy for the status, with the way to use it or the reason why not.</summary>
    public static EtcdDataCopy Describe(StatusFacts facts, DataCopy copy)
    {
        EtcdAction? action = null;
        string? reason = WhyNotOffered(facts, copy);
        if (reason is null)
        {
            EtcdAction planned = RestoreAdvice.PlanUse(facts, copy, replacesRunning: facts.HasQuorum ? true : null);
            action = planned.Timing == EtcdActionTiming.Blocked ? null : planned;
            reason = planned.Blocker;
        }

        return new()
        {
            Kind = copy.Kind,
            Member = (copy as HostCopy)?.Host.Name,
            Path = TerminalText.Line(copy.Path, TerminalText.MaxSentence),

            // The scan has only the revision of the whole file.
            Revision = copy is OlderClusterCopy ? null : copy.Revision,
            Keys = copy.Keys,
            Time = copy.Time,
            Integrity = copy.Integrity,
            Damage = TerminalText.Line(copy.Damaged?.Damage ?? ""),
            Relation = RelationOf(copy),
            Action = action,
            Reason = TerminalText.Line(reason, TerminalText.MaxSentence),
        };
    }

    private static string? WhyNotOffered(StatusFacts facts, DataCopy copy)
    {
        if (copy.Problem is not null)
        {
            return copy.Problem;
        }

        if (CopyVerdict.IsInUse(facts, copy))
        {
            return "the cluster serves this data";
        }

        return SalvageAdvice.IsDamagedOrSalvaged(copy) ? SalvageAdvice.WhyNotNeeded(facts, copy) : null;
    }

    private static EtcdDataCopyRelation RelationOf(DataCopy copy)
    {
        if (copy.Owner == Ownership.Foreign)
        {
            return EtcdDataCopyRelation.OtherCluster;
        }

        return copy.Relation switch
        {
            Relation.History => EtcdDataCopyRelation.History,
            Relation.RolledBack => EtcdDataCopyRelation.RolledBack,
            Relation.AfterBreak => EtcdDataCopyRelation.AfterBreak,
            Relation.Elsewhere => EtcdDataCopyRelation.OtherTimeline,
            _ => EtcdDataCopyRelation.Unknown,
        };
    }
}
