using System.Diagnostics;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdActionCondition;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Finds the step that uses each copy of the data, and the copies that are worth restoring.</summary>
internal static class RestoreAdvice
{
    /// <summary>Returns the restores, with the best data first, after the steps that prepare them.</summary>
    public static IEnumerable<Proposal> Propose(StatusFacts facts)
    {
        List<Proposal> steps = ProposeForCopies(facts);
        if (!facts.CanLock)
        {
            // New hosts would take the cluster away from another manager, so they are then the last option.
            int position = facts.Topology.ManagedBy == EtcdManager.EtcdHa ? 0 : steps.Count;
            steps.Insert(position, UseNewHosts(facts));
        }

        steps = [PutManifestsBack(facts), .. steps.Select(facts.Commands.IfHostsAreGone)];
        bool canQuorumReturn = CanQuorumReturn(facts);
        foreach (Proposal step in steps.Where(step => step.Helps))
        {
            bool isLastResort = canQuorumReturn && step.Kind == EtcdActionKind.Restore;
            yield return isLastResort ? step.If(Questions.QuorumCannotReturn) : step;
        }
    }

    /// <summary>Returns the restore from a copy, with what only the operator knows about it, or the step that fetches the copy.</summary>
    /// <param name="replacesRunning">See <see cref="Proposals.Restore"/>.</param>
    public static Proposal Use(StatusFacts facts, DataCopy copy, bool? replacesRunning = null)
    {
        Proposal step = FetchOrRestore(facts, copy, replacesRunning);
        return step.Kind == EtcdActionKind.Restore ? AddQuestions(facts, copy, step) : step;
    }

    /// <summary>Returns the step of <see cref="Use"/> as the planner has checked it, without the steps that would prepare it.</summary>
    public static EtcdAction PlanUse(StatusFacts facts, DataCopy copy, bool? replacesRunning)
        => Planner.Plan(facts, [Use(facts, copy, replacesRunning)])[^1];

    /// <summary>Like <see cref="Use"/>, for a caller that states the loss and asks its own question.</summary>
    public static Proposal FetchOrRestore(StatusFacts facts, DataCopy copy, bool? replacesRunning)
    {
        if (copy.Damaged is not null)
        {
            return SalvageAdvice.Salvage(facts, copy);
        }

        if (MustBeFetched(copy))
        {
            return Fetch(facts, copy);
        }

        (string description, RestoreRequest source) = copy switch
        {
            SnapshotCopy snapshot => (DescribeRestore(facts.Topology, snapshot), facts.Commands.SourceOf(snapshot.Snapshot)),
            MemberCopy member => ($"Restore the cluster from {copy}.", new RestoreRequest([]) { Survivor = member.Host.Name }),
            _ => throw new UnreachableException($"No restore can use {copy}."),
        };
        return facts.Commands.Restore(description, LimitToRemainingHosts(facts, source), replacesRunning);
    }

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

    // Whether a start of the members that have data would bring back the right data.
    private static bool CanQuorumReturn(StatusFacts facts)
    {
        if (!RestoreRule.HasIntactMajority(facts) || facts.AwaitsUnlistedVoters)
        {
            return false;
        }

        if (facts.DirectoryAhead is not null || facts.MayBeStoppedEmptied)
        {
            return false;
        }

        int undamaged = facts.OwnHosts.Count(host => host.VerifiedOwn(facts.Topology)?.Damage is null);
        return undamaged >= facts.Majority;
    }

    private static List<Proposal> ProposeForCopies(StatusFacts facts)
    {
        DataCopy[] useful =
            [.. facts.Copies.Where(copy => copy.Problem is null && !SalvageAdvice.IsDamagedOrSalvaged(copy) && IsUseful(facts, copy))];
        DataCopy[] ready = [.. useful.Where(copy => !MustBeFetched(copy))];

        // After an empty start, a copy may have only the new, empty cluster.
        DataCopy[] withOriginalData = [.. useful.Where(copy => !SalvageAdvice.HasOnlyNewCluster(facts, copy))];
        DataCopy[] toFetch = ChooseCopiesToFetch(facts, withOriginalData);
        Proposal[] salvages = [.. SalvageAdvice.Propose(facts)];

        List<Proposal> steps = [.. toFetch.Select(copy => Use(facts, copy))];

        // A salvage discards nothing, so it comes before the restores, unless an intact copy may make it unnecessary.
        steps.AddRange(salvages.Where(salvage => !IsOnlyIfIntactCopyIsTooOld(salvage)));
        if (!withOriginalData.Any(IsGood))
        {
            steps.Add(RestoreUnknownBackup(facts));
        }

        foreach (DataCopy copy in ready.OrderByDescending(copy => MayBeNewest(facts, copy, ready)))
        {
            Proposal restore = Use(facts, copy);

            // etcd also panics on a valid database that is older than its write-ahead log. The restore verifies the database first.
            if (copy.Integrity == EtcdDataCopyIntegrity.Damaged)
            {
                restore = restore.If(Questions.NoOtherDataIsRecent);
            }

            if (toFetch.Length > 0)
            {
                restore = restore.If(Questions.NewerCopyIsUnusable);
            }

            // Otherwise, an operator who skips the question about that backup would restore older data unasked.
            DataCopy? undescribed = ready.Where(IsUndescribed)
                .FirstOrDefault(other => CopyComparison.Compare(facts.History, other.Known, copy.Known).HasHigherRevision);
            if (undescribed is not null)
            {
                restore = restore.If(Questions.UndescribedBackupIsUnwanted.About(Path.GetFileName(undescribed.Path)));
            }

            steps.Add(restore);
        }

        steps.AddRange(salvages.Where(IsOnlyIfIntactCopyIsTooOld));
        return steps;

        static bool IsGood(DataCopy copy) => copy.Integrity != EtcdDataCopyIntegrity.Damaged && copy.Relation != Relation.AfterBreak;

        static bool IsOnlyIfIntactCopyIsTooOld(Proposal salvage) => salvage.Answers.HasFlag(IntactCopyIsTooOld);
    }

    // The operator chooses between timelines, and must therefore get the best copy of each kind of timeline.
    private static DataCopy[] ChooseCopiesToFetch(StatusFacts facts, DataCopy[] bestFirst)
    {
        DataCopy[] atHand = [.. bestFirst.Where(copy => copy.IsReadable && !MustBeFetched(copy))];
        return
        [
            .. bestFirst.Where(copy => MustBeFetched(copy) && !IsFetched(facts, copy))
                .Where(copy => atHand.All(ready => IsWorthFetching(facts, copy, ready)))
                .DistinctBy(copy => copy.Relation),
        ];
    }

    private static bool IsWorthFetching(StatusFacts facts, DataCopy copy, DataCopy ready)
    {
        var comparison = CopyComparison.Compare(facts.History, copy.Known, ready.Known);

        // A downloaded directory names no timeline, so beside an unidentified file, only a higher revision is worth the download.
        if (copy is DirectoryCopy && comparison.Reason == CopyReason.UnknownTimeline)
        {
            return comparison.HasHigherRevision;
        }

        return comparison.MayBeBetter;
    }

    // Only the operator knows whether such a copy is newer than those of the cluster's history, so its question comes first.
    private static bool MayBeNewest(StatusFacts facts, DataCopy copy, DataCopy[] ready)
    {
        if (facts.Copies.MayBeFromRealRecovery(copy))
        {
            return true;
        }

        if (copy.Relation != Relation.Unknown || !copy.IsReadable)
        {
            return false;
        }

        return ready.Where(other => other.IsReadable && other.Relation >= Relation.RolledBack)
            .All(other => CopyComparison.Compare(facts.History, copy.Known, other.Known).MayBeBetter);
    }

    private static bool IsUndescribed(DataCopy copy) => copy is SnapshotCopy { Snapshot.DescriptionProblem: not null };

    // A restore reads only a member's own database, and unencrypted files on the workstation.
    private static bool MustBeFetched(DataCopy copy)
        => copy is DirectoryCopy or ScheduledBackupCopy or SnapshotCopy { Backup.IsEncrypted: true };

    // A download that turns out to be damaged or foreign must not be advised again.
    private static bool IsFetched(StatusFacts facts, DataCopy copy)
    {
        IEnumerable<FileCopy> files = facts.Copies.OfType<FileCopy>();
        if (copy is DirectoryCopy directory)
        {
            string name = OtherDatabase.FileName(directory.Host, directory.Path, directory.Revision);
            return files.Any(file => Path.GetFileName(file.Path) == name);
        }

        return copy is ScheduledBackupCopy && files.Any(file => file.Time == copy.Time);
    }

    private static Proposal Fetch(StatusFacts facts, DataCopy copy)
    {
        if (copy is HostCopy onHost)
        {
            return new Proposal($"Download {copy}, and then run Get-EtcdCluster with that folder in -BackupPath.", "Copy-EtcdBackup")
                .As(EtcdActionKind.FetchCopy)
                .With("Path", facts.BackupFolder ?? "./backups").With("Member", onHost.Host.Name).With("Source", copy.Path);
        }

        return Proposals.Manual(Effect.Reads, $"Decrypt {copy.Path} with Unprotect-EtcdSnapshot, and run this command again.")
            .As(EtcdActionKind.FetchCopy);
    }

    private static string DescribeRestore(EtcdTopology topology, SnapshotCopy copy)
    {
        string details = BackupText.Describe(copy.Snapshot.Content, copy.Backup);
        if (copy.Backup is { HasLeader: false })
        {
            details += ", taken without a leader";
        }

        string description = $"Restore the snapshot {Path.GetFileName(copy.Path)} ({details}).";
        return copy.IsSalvaged ? $"{description} {DescribeHold(topology)}" : description;
    }

    private static string DescribeHold(EtcdTopology topology)
    {
        if (topology.ManagedBy == EtcdManager.Systemd)
        {
            return "First stop all controller managers and schedulers. Keep them stopped as about_EtcdHa_DamagedDatabase describes.";
        }

        if (topology.ManagedBy == EtcdManager.EtcdHa && topology.ControlPlane is null)
        {
            return "First list all control plane hosts under controlPlane in the topology file, so that it can stop the controllers.";
        }

        return "The controller managers and the schedulers then stay stopped until you start them.";
    }

    // A single member needs no new hosts, so it is the fastest recovery when most hosts are lost.
    private static RestoreRequest LimitToRemainingHosts(StatusFacts facts, RestoreRequest source)
    {
        if (facts.CanLock)
        {
            return source;
        }

        return source with { OnlyMember = source.Survivor ?? facts.Topology.Members.FirstOrDefault(facts.CanChange)?.Name };
    }

    // A node without any manifest looks like one that has left the control plane.
    private static Proposal PutManifestsBack(StatusFacts facts)
    {
        EtcdMember[] bare =
            [.. facts.Hosts.Where(host => host.HasLeftControlPlane && host.OtherDatabases.Count > 0).Select(host => host.Member)];
        string task = $"On {Proposals.Names(bare)}, move etcd's manifest to {MemberItems.StoppedManifestPath}, and the other manifests "
            + $"back to {EtcdTopology.DefaultManifestDirectory}.";
        return Proposals.Manual(Effect.ChangesHost, task, bare).If(Questions.ManifestsWereMoved).When(bare.Length > 0);
    }

    private static Proposal UseNewHosts(StatusFacts facts)
    {
        Proposal step = facts.Topology.ManagedBy == EtcdManager.EtcdHa ? SetUpNewHosts(facts) : RestoreOnNewHosts(facts);
        return OtherCluster.Unconfirmed(facts) is null ? step : step.If(Questions.HostsRunOtherCluster);
    }

    private static Proposal SetUpNewHosts(StatusFacts facts)
    {
        EtcdMember[] lost = [.. facts.Topology.Members.Where(member => !facts.CanChange(member))];
        string dns = lost.Any(member => member.DnsName is not null) ? "point the members' DNS names to them, " : "";
        string fields = lost.Any(member => member.IsReachedByName()) ? "addresses and SSH names" : "addresses";
        return Proposals.Manual(
            Effect.Reads,
            $"Set up new hosts for {Proposals.Names(lost)}, {dns}put their {fields} in the topology, and run Get-EtcdCluster again.", lost);
    }

    private static Proposal RestoreOnNewHosts(StatusFacts facts)
    {
        Proposal restore = Proposals.Manual(
            Effect.Reads,
            "Restore a backup on new hosts, which EtcdHa then manages: use -Address with a new address for "
                + $"each of {Proposals.Names(facts.Topology.Members)}. See about_EtcdHa_DisasterRecovery.");
        return AddLoss(facts, restore.As(EtcdActionKind.Restore), "writes made since the backup");
    }

    private static Proposal RestoreUnknownBackup(StatusFacts facts)
    {
        string reason = MayMembersHaveData(facts) ? "" : "No reachable member has intact data. ";
        string hint = facts.Backups is null ? " To list your backups here, add -BackupPath." : "";
        RestoreRequest request = LimitToRemainingHosts(facts, new([]));
        Proposal restore = facts.Commands.Restore($"{reason}Restore the cluster from a backup.{hint}", request);
        return AddLoss(facts, restore, "writes made since the snapshot");
    }

    private static bool MayMembersHaveData(StatusFacts facts)
    {
        if (facts.HasQuorum || facts.NeedsRollback || facts.MayBeStoppedEmptied)
        {
            return true;
        }

        return !facts.OwnHosts.Any() || facts.OwnHosts.Any(host => MemberState.IsDataUninspected(facts.View, host.Member, host.Etcd));
    }

    private static Proposal AddQuestions(StatusFacts facts, DataCopy copy, Proposal restore)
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

        bool offersDataAfterBreak = facts.Copies.Any(other => other.Relation == Relation.AfterBreak && IsUseful(facts, other));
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

    // The histories of a running cluster and the source have diverged, so even a source with a higher revision lacks some writes.
    private static Proposal AddLoss(StatusFacts facts, Proposal restore, string writes)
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
}
