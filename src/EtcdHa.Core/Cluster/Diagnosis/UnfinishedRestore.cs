using EtcdHa.Core.Cluster.Managers;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdActionCondition;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Diagnoses an interrupted restore, and finds the steps that resume it or abandon it.</summary>
/// <param name="marked">The hosts that have the record of a restore.</param>
internal sealed class UnfinishedRestore(Advice advice, InspectedHost[] marked)
{
    private const string CannotResume = "you cannot resume";
    private const string Unwanted = "the restore is no longer wanted";

    private static readonly string StartControlPlane = ShellSteps.Shell(StoppedControlPlane.ForStackedRestore.ManualStart);

    // A host that was unreachable can still have the record of an earlier restore.
    private readonly RestoreRecord _record = marked.Select(host => host.Restore!).MaxBy(record => record.Revisions.First)!;

    /// <summary>
    /// Whether the cluster is down because of the restore. The finding about the quorum then has no steps, because starting the members
    /// would abandon the restore without saying so.
    /// </summary>
    public bool HoldsCluster => UnfinishedRule.IsRestoring(Facts)
        || (Facts.RespondingClusterId is null && CanAbandon && marked.Any(LacksManifest));

    private ClusterFacts Facts => advice.Facts;

    private EtcdTopology Topology => Facts.Topology;

    private bool IsRestoredServing => Facts.HasQuorum && Facts.Quorum.ClusterId == _record.ClusterId;

    // The old cluster can go on as long as a majority has its data.
    private bool CanAbandon => !IsRestoredServing
        && (Facts.HasQuorum || !Facts.OwnHosts.Any(IsRestored) || Facts.Members.Count(host => !IsRestored(host)) >= Facts.Majority);

    /// <summary>The member that is restored with -SingleMember; otherwise null.</summary>
    private EtcdMember? OnlyMember
        => marked.Select(host => host.Member).FirstOrDefault(member => Topology.Members.Count > 1 && Creates([member]));

    /// <summary>Returns null if no host has the record of a restore.</summary>
    public static UnfinishedRestore? Of(Advice advice)
        => advice.Facts.OwnHosts.Where(host => host.Restore is not null).ToArray() is { Length: > 0 } marked ? new(advice, marked) : null;

    public static IEnumerable<EtcdFinding> Findings(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        InspectedHost[] stopped = [.. facts.OwnHosts.Where(host => host.IsControlPlaneStopped)];
        if (Of(advice) is { } restore)
        {
            yield return restore.Finding(stopped);
        }
        else if (stopped.Length > 0)
        {
            EtcdMember[] ready = [.. stopped.Where(host => facts.RoleOf(host) == HostRole.Member).Select(host => host.Member)];
            Proposal start = Proposals.Manual(
                ShellSteps.Step($"On {Proposals.Names(ready)}, start the control plane:", StartControlPlane), ready);
            yield return advice.Finding(
                EtcdFindingId.RestoreUnfinished, Critical, null,
                $"an interrupted restore has left the API server stopped on {Names(stopped)}",
                start.When(ready.Length > 0 && facts.HasQuorum && !facts.NeedsRollback));
        }
    }

    private static string Names(IEnumerable<InspectedHost> hosts) => Proposals.Names(hosts.Select(host => host.Member));

    private bool IsRestored(InspectedHost host) => host.IsRestoredBy(_record);

    private bool LacksManifest(InspectedHost host) => Facts.RoleOf(host) == HostRole.Member && !host.IsInstalled;

    // The ID of the restored cluster depends on its members and their addresses.
    private bool Creates(IReadOnlyList<EtcdMember> members) => _record.ClusterId
        == EtcdIds.Hex(EtcdIds.ClusterId(Topology with { Members = members, InitialClusterToken = _record.Token, ClusterId = null }));

    private EtcdFinding Finding(InspectedHost[] stopped)
    {
        string evidence = $"a restore is unfinished on {Names(marked)}"
            + (stopped.Length > 0 ? $", and has stopped the API server on {Names(stopped)}" : "");
        EtcdFindingSeverity severity = Facts.HasQuorum && stopped.Length == 0 ? Warning : Critical;
        return advice.Finding(EtcdFindingId.RestoreUnfinished, severity, null, evidence, Steps());
    }

    private List<Proposal> Steps()
    {
        EtcdMember[] unreachable = [.. Facts.Unreachable];
        Proposal[] resume = [.. advice.Allowed(Resume())];
        List<Proposal> steps = unreachable.Length > 0 ? [Proposals.Reconnect(unreachable)] : [];
        if (IsRestoredServing)
        {
            IEnumerable<Proposal> finish = End("Finish the restore by hand, and then restart the Kubernetes components.", []);
            steps.AddRange([.. resume, .. finish.Select(p => resume.Length > 0 ? p.If(ProblemPersists, CannotResume) : p)]);
            return steps;
        }

        Proposal[] others = [];
        if (resume.Length == 0 ? HoldsCluster : UnfinishedRule.IsRestoring(Facts))
        {
            // The restore's snapshot may be lost, or another source may have newer data.
            others = [.. RestoreAdvice.Of(advice).Where(p => resume.Length == 0 || p.DataLoss.Length > 0)];
        }

        // A restore that has changed nothing may have been given up long ago, so the source that loses the least comes before it.
        bool hasChangedCluster = HasStoppedCluster() || !CanAbandon;
        steps.AddRange(hasChangedCluster && resume.Length > 0
            ? [.. resume, .. Abandon(), .. Undo(), .. others.Select(p => p.If(ProblemPersists, CannotResume))]
            : [.. Abandon(), .. Undo(), .. others, .. resume]);
        return steps;
    }

    // Checks that the restore has stopped enough members to end the quorum, and that none of them has run since.
    private bool HasStoppedCluster()
    {
        InspectedHost[] stopped = [.. marked.Where(host => host.Restore!.HasStayedStopped is not null)];
        int members = OnlyMember is null ? Topology.Members.Count : 1;
        return Facts.RespondingClusterId is null && !QuorumRule.IsMajority(members - stopped.Length, members)
            && stopped.All(host => IsRestored(host) || host is { Restore.HasStayedStopped: true, Etcd.MayRun: false });
    }

    private IEnumerable<Proposal> Resume()
    {
        const string Clause = "the restore is still wanted";
        EtcdMember? survivor = Topology.Members.FirstOrDefault(member => member.Name == _record.SourceId);
        string? path = Facts.Snapshots.FirstOrDefault(saved => saved.Content.Sha256 == _record.SourceId)?.Content.Path;

        // The restore may have rejected a damaged database, so the other sources are offered with it.
        if (survivor is null ? !_record.IsOfSnapshot : !Facts.CanChange(survivor) || Facts.IsDamaged(survivor))
        {
            return [];
        }

        string source = survivor is not null ? $"the data of {survivor}"
            : path is not null ? $"the snapshot {Path.GetFileName(path)}"
            : $"the snapshot with the SHA-256 {_record.SourceId}";
        string loss = survivor is null ? "writes made since the snapshot" : $"writes that had not reached {survivor}";
        if (OnlyMember is null && !Creates(Topology.Members))
        {
            Proposal again = Proposals.Manual($"Resume the restore from {source}: run the same command again, with the same -Address.");
            return IsRestoredServing ? [] : [again.Discarding(loss, RestoreIsWanted, Clause)];
        }

        Proposal resume = Command(survivor, path);
        RestoreRequest request = (RestoreRequest)resume.Request!;
        bool replacesData = request.Pending(Facts).Length > 0;

        // Once restored members have run, the command would start again from its source, and discard what they have written.
        bool hasRun = marked.Any(host => host.Restore!.Token == _record.Token && host.Restore.HasStarted);
        bool hasOtherMembers = FreshnessRule.MemberDifferences(Facts).Any() || Facts.MemberList?.Any(entry => entry.IsLearner) == true;
        if (replacesData ? hasRun || IsRestoredServing : hasOtherMembers)
        {
            return [];
        }

        // The notes about the switches follow the first sentence.
        resume = resume with { Description = $"Resume the restore from {source}. {resume.Description}".TrimEnd() };
        EtcdMember[] unreachable = [.. Facts.Unreachable];
        resume = unreachable.Length == 0 ? resume : resume.If(HostIsGone, $"{Proposals.HostsOf(unreachable)} cannot return");
        return [replacesData ? resume.Discarding(loss, RestoreIsWanted, Clause) : resume.If(RestoreIsWanted, Clause)];
    }

    private Proposal Command(EtcdMember? survivor, string? path)
    {
        object? snapshot = survivor is null ? path ?? (object)new Placeholder("snapshot") : null;

        // With another snapshot than the record's, -Rollback would replace a cluster that the restore has already put in place.
        bool hasOldData = Facts.OwnHosts.Any(host => !IsRestored(host));
        bool rollsBack = hasOldData && (_record.Switches.HasFlag(RestoreSwitches.Rollback) || Facts.RespondingClusterId is not null
            || RestoreRule.HasIntactMajority(Facts));
        string parameter = survivor is null ? RestoreAdvice.BackupPath : RestoreAdvice.FromMember;
        Proposal restore = OnlyMember is { } only
            ? advice.Commands.RestoreAlone(only, snapshot)
            : advice.Commands.Restore("", parameter, snapshot ?? survivor!.Name, rollsBack);
        foreach (RestoreSwitches option in (RestoreSwitches[])[RestoreSwitches.SkipHashCheck, RestoreSwitches.AllowMissingEncryptionKey])
        {
            restore = survivor is null && _record.Switches.HasFlag(option) ? restore.With(option.ToString(), true) : restore;
        }

        return restore with { Description = $"{restore.Description}".Trim(), Members = survivor is null ? [] : [survivor] };
    }

    private IEnumerable<Proposal> Abandon()
    {
        // A member without a write-ahead log stays disabled, because it could start an empty cluster.
        IEnumerable<string> logs = Topology.Members.Select(m => PosixShell.Word(MemberSteps.WalDirectory(Topology, m))).Distinct();
        string putBack = ShellSteps.Shell(
            $"for last in {MemberSteps.MovedManifests}; do :; done; [ -e {MemberSteps.ManifestPath} ] "
                + $"|| [ -e {MemberSteps.StoppedManifestPath} ] || [ ! -e $last ] "
                + $"|| [ -z \"$(find {string.Join(' ', logs)} -name \"*.wal\" 2>/dev/null)\" ] || mv $last {MemberSteps.ManifestPath}");
        return End("Abandon the restore, and keep the data from before it.", marked.Any(LacksManifest) ? [putBack] : [])
            .Select(p => p.When(CanAbandon).If(ChangeIsUnwanted, Unwanted));
    }

    // Once most members have the restored data, only the snapshot that a rollback has saved brings back the earlier data.
    private IEnumerable<Proposal> Undo()
    {
        if (CanAbandon || marked.Select(host => host.Restore!.UndoSnapshot).FirstOrDefault(file => file is not null) is not { } name)
        {
            return [];
        }

        string description = $"Restore the snapshot {name}, which has the data from before the rollback.";
        Proposal undo = Facts.Snapshots.FirstOrDefault(saved => Path.GetFileName(saved.Content.Path) == name) is { } found
            ? RestoreAdvice.WithSwitches(
                Facts, found, advice.Commands.Restore(description, RestoreAdvice.BackupPath, found.Content.Path, replacesRunning: true))
            : Proposals.Manual($"{description} The file is in the staging folder from which the rollback was started. "
                + "To get the command, run Get-EtcdCluster with that staging folder.");
        return [RestoreAdvice.IfHostsAreGone(Facts, undo.Discarding("the restored data", ChangeIsUnwanted, Unwanted))];
    }

    // Returns the step that starts the API servers and deletes the working files. Each command is safe on each of the step's hosts.
    private IEnumerable<Proposal> End(string sentence, string[] first)
    {
        string folder = PosixShell.Word(RestoreRecord.Folder(Topology));
        string delete = ShellSteps.Shell($"[ ! -f {folder}/mark ] || rm -r {folder}");
        InspectedHost[] hosts =
            [.. Facts.OwnHosts.Where(h => Facts.RoleOf(h) != HostRole.Leftover && (h.Restore is not null || h.IsControlPlaneStopped))];
        if (hosts.Any(host => host.Restore is not null))
        {
            string[] start = hosts.Any(host => host.IsControlPlaneStopped) ? [StartControlPlane] : [];
            return [Step(hosts, [.. first, .. start, delete])];
        }

        // A host with other data than the cluster's needs a repair. Neither its etcd nor its API server may start before that.
        return Facts.HasQuorum ? [Step(marked, [delete])] : [];

        Proposal Step(InspectedHost[] targets, string[] commands)
            => Proposals.Manual(ShellSteps.Step($"{sentence} On {Names(targets)}, run:", commands), [.. targets.Select(h => h.Member)]);
    }
}
