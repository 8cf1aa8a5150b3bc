using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Host;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Detects unfinished operations, and finds the commands that finish them.</summary>
internal static class UnfinishedFindings
{
    public static IEnumerable<EtcdFinding> OfRestore(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        if (!UnfinishedRule.IsRestoring(facts))
        {
            EtcdMember[] stopped = [.. facts.Members.Where(h => h.IsControlPlaneStopped).Select(h => h.Member)];
            if (stopped.Length > 0 && facts.HasQuorum && !facts.NeedsRollback)
            {
                string start = ShellSteps.Step(
                    $"On {Proposals.Names(stopped)}, start the control plane:",
                    $"sh -c 'mv -n {StoppedControlPlane.Folder}/*.yaml {EtcdTopology.DefaultManifestDirectory}/'");
                yield return advice.Finding(
                    RestoreUnfinished, Critical, null,
                    $"an interrupted restore has left the API server stopped on {Proposals.Names(stopped)}",
                    Proposals.Manual(start, stopped));
            }

            if (UnfinishedRule.WithFinishedRestore(facts) is { Count: > 0 } hosts)
            {
                yield return advice.Finding(
                    RestoreUnfinished, Info, null,
                    $"{Proposals.Names(hosts.Select(h => h.Member))} still have the working files of a restore. The next command that "
                        + "changes the cluster deletes them");
            }

            yield break;
        }

        InspectedHost[] marked = [.. facts.OwnHosts.Where(h => h.Restore is not null)];
        string source = marked[0].Restore!.Source.Split(' ')[0];
        string? snapshot = facts.Snapshots.FirstOrDefault(s => s.Content.Sha256 == source)?.Content.Path;
        EtcdMember[] unreachable = [.. facts.Unreachable];

        // Running the restore again with the same source resumes it. Until it has replaced data, it may have been abandoned long ago, and
        // the source that loses the least comes first.
        bool hasReplacedData = marked.Any(h => h.IsRestoredBy(h.Restore));
        IEnumerable<Proposal> restores = RestoreAdvice.Of(advice).OrderByDescending(
            p => hasReplacedData && p.Arguments.Any(a => a.Value is string value && (value == source || value == snapshot)));
        yield return advice.Finding(
            RestoreUnfinished, Critical, null, $"a restore is unfinished on {Proposals.Names(marked.Select(h => h.Member))}",
            unreachable.Length > 0 ? restores.Prepend(Proposals.Reconnect(unreachable)) : restores);
    }

    public static IEnumerable<EtcdFinding> OfMemberChange(Advice advice)
    {
        ClusterFacts cluster = advice.Facts;

        // A record can be left over from a change that never began, or on a host that missed the end of the change. It counts only if the
        // member list shows an unfinished change that the recorded command would finish.
        bool isChanging = cluster.MemberList?.Any(entry => entry.IsLearner) == true || FreshnessRule.MemberDifferences(cluster).Any();
        return from recorded in cluster.Members.SelectMany(h => h.Operations).OfType<MemberChangeRecord>().Distinct()
               where isChanging
               let finish = FinishMemberChange(advice, recorded)
               where finish is not null && advice.IsAllowed(finish)
               select advice.Finding(
                   MemberChangeUnfinished, Warning, null, $"a membership change is unfinished: {recorded}",
                   finish with { Description = "Finish the membership change." });
    }

    /// <summary>Returns null if no migration is unfinished.</summary>
    public static EtcdFinding? OfMigration(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        if (facts.Migration is not { } recorded)
        {
            return null;
        }

        EtcdMember[] old = [.. facts.Topology.Members.Where(m => !recorded.Adds(m))];
        bool hasAllOld = facts.HasQuorum && old.All(m => MemberListRule.Find(facts.Quorum, m) is not null);
        bool keeps = recorded.KeepsOldMembers && hasAllOld;
        Proposal finish = Move("Finish the migration", null);
        string evidence = $"the migration to {string.Join(", ", recorded.NewMembers)} is unfinished";
        if (facts.HasLeftOldMembers)
        {
            evidence += ". The old members are stopped. The new members were not checked, because the topology does not list them yet";
        }

        return advice.Finding(
            MigrationUnfinished, Warning, null, evidence,
            Move("Resume the migration, and keep the old members", "KeepOldMembers").When(keeps),
            keeps ? finish.If(EtcdActionCondition.MaintenanceIsFinished, "you are ready to remove the old members") : finish,
            Move("Undo the migration", "Undo").When(hasAllOld)
                .If(EtcdActionCondition.ChangeIsUnwanted, "you want to keep the old members"));

        Proposal Move(string description, string? option)
        {
            Proposal move = new($"{description}.", "Move-EtcdCluster")
            {
                Arguments = [("NewMember", recorded.NewMembers.ToArray())],
                Request = new(ClusterOperation.Migrate, old),
            };
            move = option is null ? move : move.With(option, true);
            return recorded.HasMoreSettings
                ? move.After($"{description}. Add the same member settings and -KnownClient as before to the following command.")
                : move;
        }
    }

    public static IEnumerable<EtcdFinding> OfUpgrade(Advice advice)
    {
        ClusterFacts facts = advice.Facts;
        Version[] versions = [.. facts.Health.Select(h => EtcdImage.VersionOf(h.Version ?? "")).OfType<Version>().Distinct().Order()];
        OperationRecord?[] records = [.. facts.Members.Select(h => h.Recorded(OperationKind.Upgrade))];
        bool isRecordedEverywhere = records.Length == facts.Topology.Members.Count && !records.Contains(null);
        if (!UnfinishedRule.IsUpgrading(facts) && !isRecordedEverywhere && versions.DistinctBy(v => v.Minor).Count() < 2)
        {
            yield break;
        }

        UpgradeRecord? recorded = records.OfType<UpgradeRecord>().FirstOrDefault();
        bool isDowngrade = recorded?.IsDowngrade ?? facts.Health.Any(h => h.DowngradeTarget is not null);
        string target = recorded?.Version ?? $"{(isDowngrade ? versions.Min() : versions.Max())}";
        Proposal finish = advice.Commands.OnCluster($"Finish the change to etcd {target}.", "Update-EtcdCluster", ClusterOperation.Upgrade)
            .With("EtcdVersion", target);
        if (recorded?.KubernetesVersion is { } kubernetes)
        {
            finish = finish.With("KubernetesVersion", kubernetes);
        }

        // A downgrade to an earlier patch release is not recorded as one, because it needs no -Downgrade.
        bool goesBack = isDowngrade || EtcdImage.VersionOf(target) < versions.Max();
        yield return advice.Finding(
            UpgradeUnfinished, Warning, null,
            $"{(goesBack ? "a downgrade" : "an upgrade")} is unfinished"
                + (versions.Length > 0 ? $"; the members run etcd {string.Join(" and ", versions.AsEnumerable())}" : ""),
            isDowngrade ? finish.With("Downgrade", true) : finish,
            advice.Commands.RollBackUpgrade().When(versions.Length > 1));
    }

    public static IEnumerable<EtcdFinding> OfCaRotation(Advice advice)
    {
        ClusterFacts cluster = advice.Facts;
        if (cluster.Staged.IsRotatingCa)
        {
            Proposal finish = advice.Commands.OnCluster(
                "Finish the CA rotation.", "Update-EtcdCertificateAuthority", ClusterOperation.RotateCa);
            Proposal undo = finish.With("Undo", true) with { Description = "Roll back instead." };
            yield return advice.Finding(
                CaRotationUnfinished, Warning, null, "a CA rotation is unfinished",
                finish, undo.If(EtcdActionCondition.ChangeIsUnwanted, "you want to keep the old CA"));
        }
        else if (UnfinishedRule.RecordedRotation(cluster) is { } recorded)
        {
            yield return advice.Finding(
                CaRotationUnfinished, Warning, null, $"a CA rotation from another staging folder is unfinished: {recorded}",
                Proposals.Manual(
                    "Run Get-EtcdCluster with the staging folder in which the CA rotation was started. If that folder is lost, run "
                    + "Update-EtcdCertificateAuthority -AbandonUnfinished with an empty staging folder."));
        }
    }

    private static Proposal? FinishMemberChange(Advice advice, MemberChangeRecord change)
    {
        ClusterFacts facts = advice.Facts;
        Proposals commands = advice.Commands;
        if (facts.Topology.Members.FirstOrDefault(m => m.Name == change.Member) is not { } member)
        {
            EtcdMember? added = change.Action == MemberAction.Add ? new(change.Member, change.Address!) : null;
            return added is not null && MemberListRule.Find(facts.Quorum, added) is not null ? commands.Add(added) : null;
        }

        EtcdQuorumMember? listed = MemberListRule.Find(facts.Quorum, member);
        return change switch
        {
            { Action: MemberAction.Remove } when listed is null => commands.Remove(member),
            { Action: MemberAction.Repair } when listed is not { IsLearner: false } => commands.Repair(member, change.Address),
            { Action: MemberAction.Set, Address: { } address } when listed is null
                => Proposals.Change(member, member with { Address = address }),
            { Action: MemberAction.Set, NewName: { } name } when listed?.Name == name
                => Proposals.Change(member, member with { Name = name }),
            _ => null,
        };
    }
}
