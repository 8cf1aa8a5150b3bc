using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Finds unfinished operations, and the commands that finish them. <see cref="UnfinishedRestore"/> does so for restores.</summary>
internal static class UnfinishedFindings
{
    public static IEnumerable<Finding> FindMemberChange(StatusFacts facts)
    {
        // A record can be left over from a change that never began, or on a host that missed the end of the change. It counts only if the
        // member list shows an unfinished change that the recorded command would finish.
        bool isChanging = facts.MemberList?.Any(entry => entry.IsLearner) == true || FreshnessRule.MemberDifferences(facts).Any();
        if (!isChanging)
        {
            yield break;
        }

        foreach (MemberChangeRecord recorded in facts.Members.SelectMany(host => host.Operations).OfType<MemberChangeRecord>().Distinct())
        {
            if (FinishMemberChange(facts, recorded) is { } finish)
            {
                yield return ReportMemberChange(facts, recorded, finish with { Description = "Finish the membership change." });
            }
        }
    }

    public static IEnumerable<Finding> FindMigration(StatusFacts facts)
    {
        if (facts.Claims.Migration is not { } recorded)
        {
            yield break;
        }

        string evidence = $"the migration to {string.Join(", ", recorded.NewMembers)} is unfinished";
        if (facts.HasLeftOldMembers)
        {
            evidence += ". The old members are stopped. The new members were not checked, because the topology does not list them yet";
        }

        EtcdMember[] old = [.. facts.Topology.Members.Where(member => !recorded.Adds(member))];
        bool hasAllOld = facts.HasQuorum && old.All(member => MemberListRule.Find(facts.Quorum, member) is not null);
        bool keepsOld = recorded.KeepsOldMembers && hasAllOld;
        Proposal resume = Move("Resume the migration, and keep the old members", "KeepOldMembers").When(keepsOld);
        Proposal finish = Move("Finish the migration", option: null);
        if (keepsOld)
        {
            finish = finish.If(Questions.OldMembersCanLeave);
        }

        Proposal undo = Move("Undo the migration", "Undo").When(hasAllOld).If(Questions.WantsToKeep.About("the old members"));
        yield return new Finding(MigrationUnfinished, Warning, null, evidence, resume, finish, undo)
        {
            BlocksLaterSteps = facts.HasLeftOldMembers ? new("the migration must be finished first") : null,
        };

        Proposal Move(string description, string? option)
        {
            Proposal move = new Proposal($"{description}.", "Move-EtcdCluster", new(ClusterOperation.Migrate, old))
                .With("NewMember", recorded.NewMembers.ToArray());
            if (option is not null)
            {
                move = move.With(option, true);
            }

            if (recorded.HasMoreSettings)
            {
                move = move.After($"{description}. Add the same member settings and -KnownClient as before to the following command.");
            }

            return IfStarted(facts, move, recorded);
        }
    }

    public static IEnumerable<Finding> FindUnknownOperations(StatusFacts facts)
    {
        if (UnfinishedRule.UnknownOperations(facts) is { } files)
        {
            string evidence = $"a newer version of EtcdHa has left an operation unfinished: {files}";
            yield return new Finding(OperationUnknown, Warning, null, evidence, Proposals.UpdateModule);
        }
    }

    public static IEnumerable<Finding> FindUpgrade(StatusFacts facts)
    {
        Version[] versions = [.. facts.Health.Select(h => EtcdImage.VersionOf(h.Version ?? "")).OfType<Version>().Distinct().Order()];
        OperationRecord?[] records = [.. facts.Members.Select(host => host.Recorded(OperationKind.Upgrade))];
        bool isRecordedEverywhere = records.Length == facts.Topology.Members.Count && !records.Contains(null);
        bool hasSeveralMinors = versions.DistinctBy(version => version.Minor).Count() > 1;
        if (!UnfinishedRule.IsUpgrading(facts) && !isRecordedEverywhere && !hasSeveralMinors)
        {
            yield break;
        }

        UpgradeRecord? recorded = facts.Claims.MostRecorded<UpgradeRecord>(facts.Members);
        bool isDowngrade = recorded?.IsDowngrade ?? facts.Health.Any(health => health.DowngradeTarget is not null);
        Version? probableTarget = isDowngrade ? versions.Min() : versions.Max();
        string target = recorded?.Version ?? $"{probableTarget}";
        Proposal finish = FinishUpgrade(facts, target, recorded);
        if (isDowngrade)
        {
            finish = finish.With("Downgrade", true);
        }

        // A downgrade to an earlier patch release is not recorded as one, because it needs no -Downgrade.
        bool goesBack = isDowngrade || EtcdImage.VersionOf(target) < versions.Max();
        string evidence = goesBack ? "a downgrade is unfinished" : "an upgrade is unfinished";
        if (recorded is not null && facts.Claims.DoubtAbout(recorded) is { } doubt)
        {
            evidence += $" ({doubt})";
        }

        if (versions.Length > 0)
        {
            evidence += $"; the members run etcd {string.Join(" and ", versions.AsEnumerable())}";
        }

        Proposal rollBack = facts.Commands.RollBackUpgrade().When(versions.Length > 1);
        yield return new Finding(UpgradeUnfinished, Warning, null, evidence, finish, rollBack);
    }

    public static IEnumerable<Finding> FindCaRotation(StatusFacts facts)
    {
        if (facts.Staged.IsRotatingCa)
        {
            Proposal finish = facts.Commands.OnCluster(
                "Finish the CA rotation.", "Update-EtcdCertificateAuthority", ClusterOperation.RotateCa);
            Proposal undo = (finish with { Description = "Roll back instead." }).With("Undo", true)
                .If(Questions.WantsToKeep.About("the old CA"));
            yield return new Finding(CaRotationUnfinished, Warning, null, "a CA rotation is unfinished", finish, undo);
        }
        else if (UnfinishedRule.RecordedRotation(facts) is { } recorded)
        {
            string evidence = $"a CA rotation from another staging folder is unfinished: {recorded}";
            yield return new Finding(CaRotationUnfinished, Warning, null, evidence, StepsForOtherRotation(facts));
        }
    }

    private static List<Proposal> StepsForOtherRotation(StatusFacts facts)
    {
        List<Proposal> steps = [];
        RotationRecord? record = facts.Claims.MostRecorded<RotationRecord>(facts.Members);
        if (record is not null && facts.Claims.DoubtAbout(record) is not null)
        {
            IEnumerable<ExaminedHost> withRecord = facts.Members.Where(host => host.Recorded(OperationKind.CaRotation) == record);
            steps.AddRange(withRecord.Select(host => Proposals.FindCause(host.Member)));
        }

        Proposal resume = Proposals.Manual(
            Effect.Reads,
            "Run Get-EtcdCluster with the staging folder in which the CA rotation was started. If that folder is lost, run "
            + "Update-EtcdCertificateAuthority -AbandonUnfinished with an empty staging folder.");
        steps.Add(IfStarted(facts, resume, record));
        return steps;
    }

    private static Proposal FinishUpgrade(StatusFacts facts, string target, UpgradeRecord? recorded)
    {
        Proposal finish = facts.Commands.OnCluster($"Finish the change to etcd {target}.", "Update-EtcdCluster", ClusterOperation.Upgrade)
            .With("EtcdVersion", target);
        if (recorded?.KubernetesVersion is { } kubernetes)
        {
            finish = finish.With("KubernetesVersion", kubernetes);
        }

        if (recorded is not null)
        {
            return IfStarted(facts, finish, recorded);
        }

        // Without a record, the target may be the version that a single member reports.
        var onTarget = facts.Health.Where(health => $"{EtcdImage.VersionOf(health.Version ?? "")}" == target);
        bool isOnlyClaim = MostHosts.Say(onTarget, _ => true, facts.Topology.Members.Count) is { IsMajority: false };
        return isOnlyClaim ? finish.If(Questions.ChangeWasStarted.About("only a minority runs that version")) : finish;
    }

    // A record supplies the addresses, names and versions in a command. Unless most hosts have it, it only raises a question.
    private static Proposal IfStarted(StatusFacts facts, Proposal finish, OperationRecord? record)
    {
        if (record is null || facts.Claims.DoubtAbout(record) is not { } doubt)
        {
            return finish;
        }

        return finish.If(Questions.ChangeWasStarted.About($"it is {doubt}"));
    }

    private static Finding ReportMemberChange(StatusFacts facts, MemberChangeRecord recorded, Proposal finish)
    {
        // A repair in place or a removal takes nothing from the record that the member list does not show.
        bool hasNewNameOrAddress = recorded.Address is not null || recorded.NewName is not null;
        if (hasNewNameOrAddress)
        {
            finish = IfStarted(facts, finish, recorded);
        }

        Finding finding = new(MemberChangeUnfinished, Warning, null, $"a membership change is unfinished: {recorded}", finish)
        {
            BlocksLaterSteps = new("finishing the membership change updates the topology", EtcdActionKind.Refresh),
            IsCause = true,
        };
        bool isRepairInPlace = finish.Kind == EtcdActionKind.Repair && !hasNewNameOrAddress;
        return isRepairInPlace ? finding with { Stops = [recorded.Member] } : finding;
    }

    /// <summary>Returns the command that finishes the change; null if the member list does not show the change as unfinished.</summary>
    private static Proposal? FinishMemberChange(StatusFacts facts, MemberChangeRecord change)
    {
        EtcdMember? member = facts.Topology.Members.FirstOrDefault(one => one.Name == change.Member);
        if (member is null)
        {
            return change.Action == MemberAction.Add ? FinishAddition(facts, new(change.Member, change.Address!)) : null;
        }

        EtcdQuorumMember? listed = MemberListRule.Find(facts.Quorum, member);
        bool isVoter = listed is not null && !listed.IsLearner;
        return change.Action switch
        {
            MemberAction.Remove when listed is null => facts.Commands.Remove(member),
            MemberAction.Repair when !isVoter => facts.Commands.Repair(member, change.Address),
            MemberAction.Set when change.Address is not null && listed is null
                => Proposals.Change(member, member with { Address = change.Address }),
            MemberAction.Set when change.NewName is not null && listed?.Name == change.NewName
                => Proposals.Change(member, member with { Name = change.NewName }),
            _ => null,
        };
    }

    private static Proposal? FinishAddition(StatusFacts facts, EtcdMember added)
        => MemberListRule.Find(facts.Quorum, added) is null ? null : facts.Commands.Add(added);
}
