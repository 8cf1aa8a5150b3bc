using System.Diagnostics;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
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
        return step.Kind == EtcdActionKind.Restore ? RestoreQuestions.AddQuestions(facts, copy, step) : step;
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
        [
            .. facts.Copies.Where(
                copy => copy.Problem is null && !SalvageAdvice.IsDamagedOrSalvaged(copy) && CopyVerdict.IsUseful(facts, copy)),
        ];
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
            DataCopy? undescribed = ready.Where(RestoreQuestions.IsUndescribed)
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
                .With("Path", facts.BackupFolder ?? CommandText.BackupFolder).With("Member", onHost.Host.Name).With("Source", copy.Path);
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
        return RestoreQuestions.AddLoss(facts, restore.As(EtcdActionKind.Restore), "writes made since the backup");
    }

    private static Proposal RestoreUnknownBackup(StatusFacts facts)
    {
        string reason = MayMembersHaveData(facts) ? "" : "No reachable member has intact data. ";
        string hint = facts.Backups is null ? " To list your backups here, add -BackupPath." : "";
        RestoreRequest request = LimitToRemainingHosts(facts, new([]));
        Proposal restore = facts.Commands.Restore($"{reason}Restore the cluster from a backup.{hint}", request);
        return RestoreQuestions.AddLoss(facts, restore, "writes made since the snapshot");
    }

    private static bool MayMembersHaveData(StatusFacts facts)
    {
        if (facts.HasQuorum || facts.NeedsRollback || facts.MayBeStoppedEmptied)
        {
            return true;
        }

        return !facts.OwnHosts.Any() || facts.OwnHosts.Any(host => MemberState.IsDataUninspected(facts.View, host.Member, host.Etcd));
    }
}
