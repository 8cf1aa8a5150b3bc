using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Adds to a restore what it loses, and what only the operator knows about its source.</summary>
internal static class RestoreQuestions
{
    public static Proposal AddQuestions(StatusFacts facts, DataCopy copy, Proposal restore)
    {
        string writes = LossOf(facts, copy);
        if (copy.Relation == Relation.AfterBreak)
        {
            return restore.Discarding($"the data from before the loss, and {writes}", Questions.DataAfterBreakIsWanted);
        }

        if (copy.Relation == Relation.Elsewhere && copy.Timeline is { } otherTimeline)
        {
            return restore.Discarding(
                $"{writes}, and what this cluster has written since that restore",
                Questions.RestoreWasRecovery.About(otherTimeline.ClusterId));
        }

        bool offersDataAfterBreak = facts.Copies.Any(other => other.Relation == Relation.AfterBreak && CopyVerdict.IsUseful(facts, other));
        if (offersDataAfterBreak && facts.Data.Break is null)
        {
            restore = restore.Discarding($"{writes}, and the data from after the loss", Questions.DataBeforeBreakIsWanted);
        }
        else
        {
            restore = AddLoss(facts, restore, writes);
        }

        if (IsUndescribed(copy))
        {
            restore = restore.If(Questions.UndescribedBackupIsWanted.About(Path.GetFileName(copy.Path)));
        }

        if (copy is SnapshotCopy { Relation: Relation.Unknown } unidentified)
        {
            return AskWhoseSnapshotItIs(unidentified, restore);
        }

        // An earlier restore may have replaced this cluster. A copy that does not descend from it is right only if it was a rehearsal.
        if (facts.Successor is { } successor && copy.Timeline?.Includes(successor.Timeline) != true)
        {
            return restore.If(Questions.RestoreWasRehearsal.About(successor.Timeline.ClusterId));
        }

        return restore;
    }

    // The histories of a running cluster and the source have diverged, so even a source with a higher revision lacks some writes.
    public static Proposal AddLoss(StatusFacts facts, Proposal restore, string writes)
    {
        if (facts.Membership.IsSplit)
        {
            return restore.Discarding(
                $"{writes}. The data of all sides is renamed, and replaced", Questions.HasCorrectData.About("no side"));
        }

        if (facts.HasQuorum)
        {
            string kept = facts.Topology.ManagedBy == EtcdManager.Systemd ? "renamed" : "saved as a snapshot";
            return restore.Discarding(
                $"{writes}. The data that the cluster serves now is {kept}, and replaced",
                Questions.PresentDataIsWrong.About(facts.PresentData));
        }

        return restore.Discarding(writes, Questions.NoNewerCopyExists);
    }

    public static bool IsUndescribed(DataCopy copy) => copy is SnapshotCopy { Snapshot.DescriptionProblem: not null };

    private static Proposal AskWhoseSnapshotItIs(SnapshotCopy copy, Proposal restore)
    {
        string members = string.Join(", ", copy.StoredMembers.SelectMany(member => member.PeerUrls));
        if (copy.Owner == Ownership.Foreign)
        {
            return restore.If(Questions.ClusterReplacesOther.About(copy.Snapshot.Identity.Name, members));
        }

        return restore.If(Questions.SnapshotIsOfThisCluster.About(members));
    }

    private static string LossOf(StatusFacts facts, DataCopy copy)
    {
        if (copy.IsSalvaged)
        {
            return "the objects and the last writes that could not be salvaged";
        }

        if (copy.Revision is not { } revision)
        {
            return "possibly all data, because the member's database cannot be read";
        }

        // The revisions of two sides have nothing to do with each other.
        if (copy is MemberCopy side && facts.HasQuorum && (facts.MayHaveLostData || facts.Data.HasDisputedData(side.Host)))
        {
            return $"all writes that are not in the database of {side.Host}, whatever their revision";
        }

        ExaminedHost? survivor = copy is MemberCopy member ? facts.HostOf(member.Host) : null;
        string writes = survivor is null ? "writes made since the snapshot" : RestoreRule.LossOf(survivor);

        bool isKnownToBeBehind = copy.Relation == Relation.History && facts.History.Highest > revision;
        string upTo = isKnownToBeBehind ? $", up to at least {facts.History.Highest}" : "";
        string check = copy.IsReadable ? "" : ". The restore verifies the member's database before it replaces any data";
        return $"{writes} (after revision {revision}{upTo}){check}";
    }
}
