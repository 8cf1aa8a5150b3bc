using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the members' databases: lost data, their consistency, alarms, size and replication lag.</summary>
internal static class DataFindings
{
    // The number of Raft entries by which a member may lag behind the leader. etcd sends a full snapshot to a member that lags further
    // (server/etcdserver: DefaultSnapshotCatchUpEntries).
    private const ulong MaxLag = 5000;
    private const double QuotaWarningRatio = 0.8;

    private const string NoSpaceAlarm = "NOSPACE";
    private const string CorruptAlarm = "CORRUPT";

    /// <summary>Returns the database that is closest to its quota; null if no member reported a size.</summary>
    public static DatabaseUse? FullestDatabase(StatusFacts facts) => facts.Health.Where(row => row.DbSize is not null)
        .Select(row => new DatabaseUse(row.Member, row.DbSize!.Value, row.DbSizeQuota ?? QuotaOf(facts, row.Member), row.DbSizeInUse))
        .MaxBy(database => (double)database.Size / database.Quota);

    /// <summary>Returns the number of Raft entries that the slowest member has not applied yet; null if unknown.</summary>
    public static ulong? LargestLag(StatusFacts facts)
    {
        // While clients write, the applied index can exceed the Raft index, because etcd reads the applied index a moment later.
        ulong? newest = facts.Health.Max(row => row.RaftIndex);
        ulong? slowest = facts.Health.Min(AppliedIndexOf);
        return slowest > newest ? 0 : newest - slowest;
    }

    public static IEnumerable<Finding> FindDataLoss(StatusFacts facts)
    {
        if (facts.MayHaveLostData && !facts.Membership.IsSplit)
        {
            yield return ReportDataLoss(facts);
        }
        else if (facts.UidKeys is Failed(var error) && !EtcdAuth.IsDenial(error))
        {
            yield return new Finding(CheckFailed, NotChecked, null, $"the cluster was not checked for lost data: {error}");
        }
    }

    /// <summary>Reports hosts that run an earlier cluster ID. Until the topology has that ID, their data cannot be examined.</summary>
    public static IEnumerable<Finding> FindRevertedHosts(StatusFacts facts)
    {
        if (!facts.IsReverted || facts.Membership.IsSplit || UnfinishedRule.IsRestoring(facts))
        {
            yield break;
        }

        string evidence = $"the cluster has gone back in time: its hosts run the cluster ID {facts.RunningClusterId}, "
            + $"from before the restore that created the ID {facts.ClusterId}{OffSiteExpiryWarning(facts)}";
        Proposal refresh = facts.Commands.Refresh().Noting("The restore stays on record, and the status then shows both sides.");
        yield return new Finding(ClusterDataLost, Critical, null, evidence, refresh)
        {
            BlocksLaterSteps = new("the topology must be refreshed first"),
        };
    }

    public static IEnumerable<Finding> FindBackupsOfRestoredCopies(StatusFacts facts)
    {
        // The copies are ranked, so the first one of each timeline is its best.
        IEnumerable<SnapshotCopy> backups = facts.Copies.OfType<SnapshotCopy>()
            .Where(copy => copy.Relation == Relation.Elsewhere && copy.Backup is not null);
        foreach (SnapshotCopy best in backups.DistinctBy(copy => copy.Timeline?.Name))
        {
            string origin = facts.Copies.MayBeFromRealRecovery(best) ? "which may have replaced it" : "such as a rehearsal";
            yield return new Finding(
                BackupOfCopy, Info, null,
                $"{Path.GetFileName(best.Path)} is from a restored copy of this cluster, {origin}: "
                    + $"{BackupText.Describe(best.Backup!)}. A restore uses that copy only if you name the file");
        }
    }

    public static IEnumerable<Finding> FindInconsistentData(StatusFacts facts)
    {
        // SplitFindings reports disputed sides.
        if (facts.Data.DisputedSides.Count > 0)
        {
            yield break;
        }

        foreach (EtcdDataComparison row in facts.Data.Compared.Where(row => row.State == EtcdDataState.Inconsistent))
        {
            yield return new Finding(
                DataInconsistent, Critical, row.Name, "the member's data differs from that of the majority",
                facts.Commands.Repair(row.Member!).Noting("Its own data is renamed, not deleted."));
        }

        EtcdMember[] disputed = [.. facts.Data.Compared.Where(row => row.State == EtcdDataState.NoMajority).Select(row => row.Member!)];
        if (disputed.Length > 0)
        {
            yield return ReportDisputedData(facts, disputed);
        }
    }

    public static IEnumerable<Finding> FindDatabaseProblems(StatusFacts facts)
    {
        string[] alarms = [.. facts.Health.SelectMany(row => row.Alarms).Distinct()];
        foreach (string alarm in alarms)
        {
            yield return new Finding(
                AlarmActive, Critical, null, $"the alarm {alarm} is active, so the cluster rejects writes", StepsForAlarm(facts, alarm));
        }

        DatabaseUse? fullest = FullestDatabase(facts);
        if (fullest is not null && IsNearQuota(fullest.Size, fullest.Quota) && !alarms.Contains(NoSpaceAlarm))
        {
            yield return ReportNearQuota(facts, fullest);
        }

        ulong? lag = LargestLag(facts);
        if (facts.HasQuorum && lag >= MaxLag)
        {
            EtcdMember? slowest = facts.Health.MinBy(AppliedIndexOf)?.Member;
            yield return new Finding(MemberLagging, Warning, slowest?.Name, $"the member is {lag} entries behind", Proposals.Measure);
        }
    }

    private static Finding ReportDataLoss(StatusFacts facts)
    {
        string evidence = $"the cluster may have lost data: {DescribeDataLoss(facts)}";

        // The evidence of a break already has the present revision.
        if (facts.Data.Break is null)
        {
            evidence += $". It now has {facts.PresentData}";
        }

        // The steps that lose no data come first. Among its equals, the step that keeps the present data comes last.
        Proposal keep = KeepPresentData(facts);
        Proposal[] unordered = [.. StopMembersWithLostData(facts), StopEmptiedMembers(facts), .. RestoreAdvice.Propose(facts), keep];
        IEnumerable<Proposal> steps = unordered.OrderBy(step => step.DataLoss.Length > 0);
        if (facts.ListVerdict.Is(MemberListDoubt.MayBeIncomplete))
        {
            steps = steps.Select(facts.Commands.IfNoOtherMember);
        }

        return new Finding(ClusterDataLost, Critical, null, evidence + OffSiteExpiryWarning(facts), steps)
        {
            BlocksLaterSteps = new("you must choose the data first", EtcdActionKind.Backup),
        };
    }

    private static string DescribeDataLoss(StatusFacts facts)
    {
        if (facts.Data.Break is { } timelineBreak)
        {
            return timelineBreak.Evidence;
        }

        if (facts.EmptiedEvidence is { } emptied)
        {
            return emptied;
        }

        if (facts.ListVerdict.Is(MemberListDoubt.StartedAlone))
        {
            return $"{facts.View.Endpoint} is its only member, although it has never removed one, and no other reachable node has data";
        }

        DataCopy? ahead = facts.CopyAhead;
        return ahead?.Damaged is { Revision: null } ? $"{ahead} is damaged" : $"{ahead} has a higher revision";
    }

    private static Proposal KeepPresentData(StatusFacts facts)
    {
        if (facts.ListVerdict.Is(MemberListDoubt.StartedAlone))
        {
            return facts.Commands.AcceptRunningMembers();
        }

        if (facts.Data.Break is not null || facts.IsEmptied)
        {
            return facts.Commands.IfPresentDataIsWanted(facts.Commands.KeepData());
        }

        Proposal backUp = facts.Commands.Backup("Take a backup, which records that data as this cluster's.");
        return facts.Commands.IfPresentDataIsWanted(backUp.As(EtcdActionKind.KeepData));
    }

    // Such a member hangs or crashes only until the others' Raft log is as long as its own.
    private static IEnumerable<Proposal> StopMembersWithLostData(StatusFacts facts)
        => from member in facts.Topology.Members
           where facts.Data.WouldMixData(member) && facts.IsKeptRunning(member)
           select facts.Commands.Stop(member).Noting("It has the lost data, and would soon mix it with the others' writes.");

    // A damaged database can look empty to etcd, which then overwrites what is left of the old data.
    private static Proposal StopEmptiedMembers(StatusFacts facts)
    {
        ExaminedHost[] running = [.. facts.OwnHosts.Where(host => host.Etcd.IsRunning)];
        Proposal stop = facts.Commands.StopByHand(
            "Stop etcd now, because it overwrites what is left of the old data, and copy its directory to /root. The cluster is then "
                + "unavailable.",
            running, ShellSteps.CopyData(facts.Topology));

        // IsEmptied needs a listed control plane host. Without one, a record or a backup has shown the loss.
        bool hasNewKubernetes = facts.Kubernetes.OrNull?.WithoutKubeadmSince is not null && facts.Data.Break is not { HasOldData: true };
        bool hasStartedEmpty = facts.IsEmptied || hasNewKubernetes;
        return stop.When(hasStartedEmpty && running.Length > 0).If(Questions.DataWasLost) with
        {
            Sequel = "Then run Get-EtcdCluster again. Without a recent backup, Repair-EtcdDatabase can salvage the old data from a "
                + "damaged database. See about_EtcdHa_DamagedDatabase.",
        };
    }

    // Returns a sentence to append to the evidence; empty if no timer copies backups to other storage.
    private static string OffSiteExpiryWarning(StatusFacts facts)
    {
        bool copiesBackups = facts.Topology.BackupSchedule?.Copy is not null
            || facts.OwnHosts.Any(host => host.AppliedSettings.Schedule?.Copy is not null);
        return copiesBackups
            ? ". The timer goes on copying backups, so suspend the expiry of the off-site copies until you have decided"
            : "";
    }

    // Without a majority, any member may have the only good copy. Recommend nothing that discards data without a question.
    private static Finding ReportDisputedData(StatusFacts facts, EtcdMember[] disputed)
    {
        Proposal backUp = Proposals.Manual(
            Effect.Reads, "Do not repair or restart any member. Back up each member with Backup-EtcdCluster -Member.", disputed);
        Proposal restore = facts.Commands.Restore("", new([]) { Survivor = RequestArguments.ChosenMember }, replacesRunning: true)
            .After("Restore the cluster from the data of that member.")
            .Discarding("data that only the other members have", Questions.CorrectMemberIsKnown);
        return new Finding(
            DataInconsistent, Critical, null, $"{Proposals.Names(disputed)} have different data, and no majority is known to be correct",
            backUp, restore);
    }

    private static Proposal[] StepsForAlarm(StatusFacts facts, string alarm)
    {
        if (alarm == NoSpaceAlarm)
        {
            return StepsToFreeSpace(facts);
        }

        bool isConsistent = facts.Data.Compared.Count > 0 && facts.Data.Compared.All(row => row.State == EtcdDataState.Consistent);
        if (alarm == CorruptAlarm && isConsistent)
        {
            return [ClearAlarm(facts, "Clear the alarm, because all members have the same data.")];
        }

        return [ClearAlarm(facts, "Clear the alarm.").Blocked("the members are not known to have the same data")];
    }

    private static Proposal[] StepsToFreeSpace(StatusFacts facts)
    {
        Proposal recover =
            ClearAlarm(facts, "Compact old revisions, defragment the database, and clear the alarm. The current values are kept.")
                .With("Recover", true);
        if (facts.Topology.Members.Count == 1)
        {
            // The cluster rejects writes anyway, so the pause of its only member is no further outage.
            recover = recover.AllowingQuorumLoss();
        }

        Proposal discardHistory = recover.With("KeepRevision", "1") with
        {
            Description = "Delete unneeded objects one by one, because no namespace can be deleted now. Then discard all history.",
        };
        return
        [
            recover,
            discardHistory.If(Questions.DatabaseStaysLarge),
            RaiseQuota(facts).If(Questions.DatabaseStaysLarge),
            ListUsage(facts),
        ];
    }

    private static Finding ReportNearQuota(StatusFacts facts, DatabaseUse database)
    {
        bool wouldShrinkEnough = database.InUse is { } inUse && !IsNearQuota(inUse, database.Quota);
        Proposal defragment = facts.Commands.Defragment("Defragment the databases.", isOffline: false)
            .With("MinimumFreePercent", "0").With("MinimumFree", "0");
        return new Finding(
            DatabaseNearQuota, Warning, database.Member?.Name,
            $"the database uses {EtcdHealthText.Size(database.Size)} of its {EtcdHealthText.Size(database.Quota)} quota",
            defragment.When(wouldShrinkEnough).OrElse(RaiseQuota(facts)), ListUsage(facts));
    }

    private static Proposal ClearAlarm(StatusFacts facts, string description)
        => facts.Commands.OnCluster(description, "Clear-EtcdAlarm", ClusterOperation.Operate);

    private static Proposal RaiseQuota(StatusFacts facts)
        => facts.Commands.Apply($"Raise {EtcdQuota.Flag} in {facts.Commands.Settings}, unless you can delete unneeded keys.");

    private static Proposal ListUsage(StatusFacts facts) => Proposals.ListUsage(facts.BackupFolder).When(!facts.View.IsCorrupt);

    private static bool IsNearQuota(long size, long quota) => size >= QuotaWarningRatio * quota;

    private static ulong? AppliedIndexOf(EtcdEndpointHealth row) => row.RaftAppliedIndex ?? row.RaftIndex;

    // The topology counts only if the host was not inspected, because it may have a quota that has not been applied yet.
    private static long QuotaOf(StatusFacts facts, EtcdMember? member)
    {
        member ??= facts.Topology.Members[0];
        return facts.HostOf(member)?.Etcd.Quota ?? EtcdQuota.Of(facts.Topology, member);
    }
}

/// <summary>The size of a database, its quota and its used part, in bytes.</summary>
/// <param name="Member">Null for a member that the topology lacks.</param>
internal sealed record DatabaseUse(EtcdMember? Member, long Size, long Quota, long? InUse);
