using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses an interrupted restore, and finds the steps that resume it or abandon it.</summary>
/// <param name="marked">The hosts that have the record of a restore.</param>
internal sealed class UnfinishedRestore(StatusFacts facts, ExaminedHost[] marked)
{
    private static readonly string StartControlPlane = ShellSteps.Shell(StoppedControlPlane.ForStackedRestore.ManualStart);

    // A host that was unreachable can still have the record of an earlier restore.
    private readonly RestoreRecord _record = marked.Select(host => host.Restore!).MaxBy(record => record.Revisions.First)!;

    /// <summary>
    /// Whether the cluster is down because of the restore. The finding about the quorum then has no steps, because starting the members
    /// would abandon the restore without saying so.
    /// </summary>
    public bool KeepsClusterDown
    {
        get
        {
            if (UnfinishedRule.IsRestoring(facts))
            {
                return true;
            }

            return facts.RespondingClusterId is null && CanAbandon && marked.Any(LacksManifest);
        }
    }

    private EtcdTopology Topology => facts.Topology;

    private bool IsRestoredServing => facts.HasQuorum && facts.Quorum.ClusterId == _record.ClusterId;

    /// <summary>The member that is restored with -SingleMember; otherwise null.</summary>
    private EtcdMember? OnlyMember
        => marked.Select(host => host.Member).FirstOrDefault(member => Topology.Members.Count > 1 && CreatesClusterOf([member]));

    private bool CanAbandon
    {
        get
        {
            if (IsRestoredServing)
            {
                return false;
            }

            if (facts.HasQuorum || !facts.OwnHosts.Any(IsRestored))
            {
                return true;
            }

            // The old cluster can go on as long as a majority has its data.
            return facts.Members.Count(host => !IsRestored(host)) >= facts.Majority;
        }
    }

    /// <summary>Returns null if no host has the record of a restore.</summary>
    public static UnfinishedRestore? Find(StatusFacts facts)
    {
        ExaminedHost[] marked = [.. facts.OwnHosts.Where(host => host.Restore is not null)];
        return marked.Length > 0 ? new(facts, marked) : null;
    }

    /// <summary>Checks whether the members must stay down until an unfinished restore is resumed or abandoned.</summary>
    public static bool IsStoppedByRestore(StatusFacts facts) => Find(facts) is { KeepsClusterDown: true };

    /// <summary>Reports a restore that keeps other commands from running. It makes the topology differ from the hosts on purpose.</summary>
    public static IEnumerable<Finding> FindBlockingRestore(StatusFacts facts)
    {
        if (UnfinishedRule.IsRestoring(facts) && Diagnose(facts) is { } finding)
        {
            yield return finding with { BlocksLaterSteps = new("finishing the restore updates the topology", EtcdActionKind.Refresh) };
        }
    }

    /// <summary>Reports what any other restore has left on the hosts.</summary>
    public static IEnumerable<Finding> FindLeftovers(StatusFacts facts)
    {
        if (!UnfinishedRule.IsRestoring(facts) && Diagnose(facts) is { } finding)
        {
            yield return finding;
        }
    }

    private static Finding? Diagnose(StatusFacts facts)
    {
        ExaminedHost[] stopped = [.. facts.OwnHosts.Where(host => host.IsControlPlaneStopped)];
        if (Find(facts) is { } restore)
        {
            return restore.Report(stopped);
        }

        if (stopped.Length == 0)
        {
            return null;
        }

        EtcdMember[] ready = [.. stopped.Where(host => facts.Roles.Of(host) == HostRole.Member).Select(host => host.Member)];
        Proposal start = Proposals.Shell(Effect.StartsControlPlane, "Start the control plane.", ready, StartControlPlane);
        if (ready.Length == 0 || !facts.HasQuorum)
        {
            start = start.Blocked("etcd on those nodes must have the cluster's data first");
        }

        string evidence = $"an interrupted restore has left the API server stopped on {Names(stopped)}";
        return new Finding(EtcdFindingId.RestoreUnfinished, Critical, null, evidence, start);
    }

    private static string Names(IEnumerable<ExaminedHost> hosts) => Proposals.Names(hosts.Select(host => host.Member));

    private bool IsRestored(ExaminedHost host) => host.IsRestoredBy(_record);

    private bool LacksManifest(ExaminedHost host) => facts.Roles.Of(host) == HostRole.Member && !host.IsInstalled;

    // The ID of the restored cluster depends on its members and their addresses.
    private bool CreatesClusterOf(IReadOnlyList<EtcdMember> members) => _record.ClusterId
        == EtcdIds.Hex(EtcdIds.ClusterId(Topology with { Members = members, InitialClusterToken = _record.Token, ClusterId = null }));

    private Finding Report(ExaminedHost[] stopped)
    {
        string evidence = $"a restore is unfinished on {Names(marked)}";
        if (stopped.Length > 0)
        {
            evidence += $", and has stopped the API server on {Names(stopped)}";
        }

        EtcdFindingSeverity severity = facts.HasQuorum && stopped.Length == 0 ? Warning : Critical;
        return new Finding(EtcdFindingId.RestoreUnfinished, severity, null, evidence, Steps()) { IsCause = KeepsClusterDown };
    }

    private IEnumerable<Proposal> Steps()
    {
        List<Proposal?> steps = [facts.Commands.ReconnectAll()];
        Proposal? resume = Resume();
        if (IsRestoredServing)
        {
            Proposal finish = EndByHand("Finish the restore by hand, and then restart the Kubernetes components.", putsManifestBack: false);
            steps.AddRange([resume, BehindResume(finish)]);
        }
        else if (HasStoppedCluster() || !CanAbandon)
        {
            steps.AddRange([resume, Abandon(), .. Undo(), .. RestoreOtherSources(resume).Select(BehindResume)]);
        }
        else
        {
            // A restore that has changed nothing may have been given up long ago, so the source that loses the least comes before it.
            steps.AddRange([Abandon(), .. Undo(), .. RestoreOtherSources(resume), resume]);
        }

        return steps.OfType<Proposal>();

        Proposal BehindResume(Proposal step)
            => resume is not null && step.Preferred is null ? step.Behind(resume, Questions.CannotResume) : step;
    }

    // The restore's snapshot may be lost, or another source may have newer data.
    private IEnumerable<Proposal> RestoreOtherSources(Proposal? resume)
    {
        if (!KeepsClusterDown)
        {
            return [];
        }

        IEnumerable<Proposal> others = RestoreAdvice.Propose(facts);
        if (resume is null || UnfinishedRule.IsRestoring(facts))
        {
            return others;
        }

        // They are left out as long as the resumption can run.
        return others.Select(step => step.Behind(resume, hasFailed: null));
    }

    // Checks that the restore has stopped enough members to end the quorum, and that none of them has run since.
    private bool HasStoppedCluster()
    {
        ExaminedHost[] stopped = [.. marked.Where(host => host.Restore!.HasStayedStopped is not null)];
        int members = OnlyMember is null ? Topology.Members.Count : 1;
        if (facts.RespondingClusterId is not null || QuorumRule.IsMajority(members - stopped.Length, members))
        {
            return false;
        }

        return stopped.All(host => IsRestored(host) || IsStillStopped(host));

        static bool IsStillStopped(ExaminedHost host) => host.Restore!.HasStayedStopped == true && !host.Etcd.MayRun;
    }

    /// <summary>Returns null if the restore cannot be resumed safely.</summary>
    private Proposal? Resume()
    {
        EtcdMember? survivor = Topology.Members.FirstOrDefault(member => member.Name == _record.SourceId);
        if (!IsSourceUsable(survivor))
        {
            return null;
        }

        string? path = FindSnapshotPath();
        string source = DescribeSource(survivor, path);
        string loss = survivor is null ? "writes made since the snapshot" : RestoreRule.LossOf(facts.HostOf(survivor)!);
        bool movesToOtherAddresses = OnlyMember is null && !CreatesClusterOf(Topology.Members);
        if (movesToOtherAddresses)
        {
            Proposal again =
                Proposals.Manual(Effect.Reads, $"Resume the restore from {source}: run the same command again, with the same -Address.");
            return IsRestoredServing ? null : again.Discarding(loss, Questions.RestoreIsWanted);
        }

        Proposal resume = RepeatCommand($"Resume the restore from {source}.", survivor, path);
        bool replacesData = ((RestoreRequest)resume.Request!).Pending(facts).Length > 0;
        if (replacesData)
        {
            // Once restored members have run, the command would start again from its source, and discard what they have written.
            bool hasRun = marked.Any(host => host.Restore!.Token == _record.Token && host.Restore.HasStarted);
            return hasRun || IsRestoredServing ? null : resume.Discarding(loss, Questions.RestoreIsWanted);
        }

        bool hasOtherMembers = FreshnessRule.MemberDifferences(facts).Any() || facts.MemberList?.Any(entry => entry.IsLearner) == true;
        bool isOldClusterServing = facts.HasQuorum && !IsRestoredServing;
        return hasOtherMembers || isOldClusterServing ? null : resume.If(Questions.RestoreIsWanted);
    }

    private bool IsSourceUsable(EtcdMember? survivor)
    {
        if (survivor is null)
        {
            return _record.IsOfSnapshot;
        }

        // The restore may have ended because it rejected the survivor's damaged database.
        return facts.CanChange(survivor) && !facts.IsDamaged(survivor);
    }

    private string? FindSnapshotPath()
    {
        if (facts.Snapshots.FirstOrDefault(saved => saved.Content.Sha256 == _record.SourceId)?.Content.Path is { } path)
        {
            return path;
        }

        return facts.Staged.RestoreSource is { } last && last.Sha256 == _record.SourceId ? last.Path : null;
    }

    private string DescribeSource(EtcdMember? survivor, string? path)
    {
        if (survivor is not null)
        {
            return $"the data of {survivor}";
        }

        if (path is not null)
        {
            return $"the snapshot {Path.GetFileName(path)}";
        }

        return $"the snapshot whose SHA-256 starts with {_record.SourceId[..16]}";
    }

    private Proposal RepeatCommand(string description, EtcdMember? survivor, string? path)
    {
        // With another snapshot than the record's, -Rollback would replace a cluster that the restore has already put in place.
        bool hasOldData = facts.OwnHosts.Any(host => !IsRestored(host));
        bool wasRollback = _record.Switches.HasFlag(RestoreSwitches.Rollback);
        bool rollsBack = hasOldData && (wasRollback || facts.RespondingClusterId is not null || RestoreRule.HasIntactMajority(facts));
        RestoreRequest source = new([])
        {
            Survivor = survivor?.Name,
            SnapshotPath = path,
            OnlyMember = OnlyMember?.Name,
            SkipsHashCheck = survivor is null && _record.Switches.HasFlag(RestoreSwitches.SkipHashCheck),
            MayLackEncryptionKeys = survivor is null && _record.Switches.HasFlag(RestoreSwitches.AllowMissingEncryptionKey),
        };
        return facts.Commands.Restore(description, source, rollsBack);
    }

    private Proposal Abandon()
    {
        Proposal abandon = EndByHand("Abandon the restore, and keep the data from before it.", putsManifestBack: marked.Any(LacksManifest));
        if (!CanAbandon)
        {
            abandon = abandon.Blocked("most members already have the restored data");
        }

        return abandon.If(Questions.RestoreIsUnwanted);
    }

    private string PutManifestBack()
    {
        // A member without a write-ahead log stays disabled, because it could start an empty cluster.
        IEnumerable<string> logs = Topology.Members.Select(m => PosixShell.Word(MemberItems.WalDirectory(Topology, m))).Distinct();
        return ShellSteps.Shell(
            $"for last in {MemberItems.MovedManifests}; do :; done; [ -e {MemberItems.ManifestPath} ] "
                + $"|| [ -e {MemberItems.StoppedManifestPath} ] || [ ! -e $last ] "
                + $"|| [ -z \"$(find {string.Join(' ', logs)} -name \"*.wal\" 2>/dev/null)\" ] || mv $last {MemberItems.ManifestPath}");
    }

    // Once most members have the restored data, only a restore brings back the earlier data.
    private IEnumerable<Proposal> Undo()
    {
        string? name = marked.Select(host => host.Restore!.UndoSnapshot).FirstOrDefault(file => file is not null);
        if (CanAbandon || name is null)
        {
            return [];
        }

        SnapshotCopy? saved = facts.Copies.OfType<SnapshotCopy>().FirstOrDefault(copy => Path.GetFileName(copy.Path) == name);
        DataCopy? newer = FindNewerCopyThan(saved);
        string upTo = newer is null ? "" : $", up to revision {newer.Revision}";
        Proposal undo = RestoreUndoSnapshot(name, saved)
            .Discarding($"the restored data, and the writes between that snapshot and the stop{upTo}", Questions.RestoreIsUnwanted);
        if (newer is null)
        {
            return [undo];
        }

        Proposal useNewer = RestoreAdvice.FetchOrRestore(facts, newer, replacesRunning: true).If(Questions.RestoreIsUnwanted);
        if (useNewer.Kind == EtcdActionKind.Restore)
        {
            useNewer = useNewer.Discarding("the restored data", Questions.RestoreIsUnwanted);
        }

        return [useNewer, undo.Behind(useNewer, Questions.NewerCopyIsUnusable)];
    }

    /// <param name="saved">Null if the status has not found the file.</param>
    private Proposal RestoreUndoSnapshot(string name, SnapshotCopy? saved)
    {
        if (saved is null)
        {
            string task = $"Restore the snapshot {name}, which was taken before the rollback. "
                + "To get the command, run Get-EtcdCluster with the staging folder from which the rollback was started.";
            return Proposals.Manual(Effect.Reads, task).As(EtcdActionKind.Restore);
        }

        string description = $"Restore the snapshot {name} ({saved.Content}), which was taken before the rollback.";
        return facts.Commands.Restore(description, facts.Commands.SourceOf(saved.Snapshot), replacesRunning: true);
    }

    // The cluster went on accepting writes between the undo snapshot and its stop. Of equal copies, a local one needs no download.
    private DataCopy? FindNewerCopyThan(DataCopy? undoSnapshot)
    {
        Func<DataCopy, bool> isCandidate = undoSnapshot?.Revision is null ? IsOfThisHistory : copy => Continues(copy, undoSnapshot);
        return facts.Copies.Where(IsFromBeforeRestore).Where(isCandidate).MaxBy(copy => (copy.Revision, copy is FileCopy));
    }

    // A restore starts its data above every revision that it has seen.
    private bool IsFromBeforeRestore(DataCopy copy)
        => copy.IsReadable && copy.Problem is null && copy.Damaged is null && copy.Revision < _record.Revisions.First;

    private static bool IsOfThisHistory(DataCopy copy) => copy.Relation is Relation.History or Relation.RolledBack;

    // A copy from another timeline can have a higher revision, although it lacks the snapshot's writes.
    private static bool Continues(DataCopy copy, DataCopy snapshot)
    {
        bool isRelated = IsOfThisHistory(copy) || (copy.Owner == Ownership.Ours && copy.Relation == snapshot.Relation);
        bool isOnOtherTimeline = copy.Timeline is { } own && snapshot.Timeline is { } saved && !own.Is(saved);
        return isRelated && !isOnOtherTimeline && copy.Revision - snapshot.Revision is > 0 and < ClusterRecord.MinimumBump;
    }

    // Returns the step that starts the API servers and deletes the working files. Each command is safe on each of the step's hosts.
    private Proposal EndByHand(string description, bool putsManifestBack)
    {
        string folder = PosixShell.Word(RestoreRecord.Folder(Topology));
        string delete = ShellSteps.Shell($"[ ! -f {folder}/mark ] || rm -r {folder}");
        ExaminedHost[] hosts =
        [
            .. facts.OwnHosts.Where(host => host.Restore is not null || host.IsControlPlaneStopped)
                .Where(host => facts.Roles.Of(host) != HostRole.Leftover),
        ];
        if (!hosts.Any(host => host.Restore is not null))
        {
            // Only hosts with other data than the cluster's have the record. Neither etcd nor the API server may start before their repair.
            Proposal cleanUp = Proposals.Shell(Effect.EndsRestore, description, [.. marked.Select(host => host.Member)], delete);
            return facts.HasQuorum ? cleanUp : cleanUp.Blocked("the cluster must have a quorum first");
        }

        List<string> commands = [];
        if (putsManifestBack)
        {
            commands.Add(PutManifestBack());
        }

        if (hosts.Any(host => host.IsControlPlaneStopped))
        {
            commands.Add(StartControlPlane);
        }

        commands.Add(delete);
        return Proposals.Shell(Effect.EndsRestore, description, [.. hosts.Select(host => host.Member)], commands);
    }
}
