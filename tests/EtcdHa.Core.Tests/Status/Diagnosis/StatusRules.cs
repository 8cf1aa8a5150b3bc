using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>What holds for every status, in the casebook and in each state of the model.</summary>
internal static class StatusRules
{
    public static void Check(EtcdClusterStatus status)
    {
        Check(StatusFacts.Behind(status)!, status.Findings);
        Assert.True(status.Copies.All(copy => copy.Action is null != (copy.Reason.Length == 0)), "a copy has neither a step nor a reason");
    }

    public static void Check(StatusFacts facts, IReadOnlyList<EtcdFinding> findings)
    {
        foreach (EtcdFinding finding in findings)
        {
            // The steps for damaged data depend on the other members, so the finding about the quorum has them.
            bool isCovered = finding.CausedBy is not null || finding.Id == EtcdFindingId.DataDamaged;
            Assert.True(
                finding.Severity != EtcdFindingSeverity.Critical || finding.Actions.Count > 0 || isCovered,
                $"the critical {finding.Id} has neither a step nor a blocker");
            Assert.True(
                finding.Actions.Where(step => step.Timing == EtcdActionTiming.Blocked)
                    .All(step => step is { Blocker.Length: > 0, Command: "", Instructions.HasCommands: false }),
                $"a blocked step of {finding.Id} has a command, or no reason");
        }

        CheckContradictions(facts, [.. Planner.NextSteps(findings).Where(step => step.Timing == EtcdActionTiming.Now)]);
        bool listsHosts = facts.Hosts.Where(host => host.ClusterId is not null).All(host => facts.Copies.Any(c => c.IsOn(host.Member)));
        bool listsFiles = facts.Snapshots.All(saved => facts.Copies.Any(copy => copy.Path == saved.Content.Path));
        Assert.True(listsHosts && listsFiles, "a copy of the data is not listed");
    }

    // Steps under different conditions are answers to a question, and may differ.
    private static void CheckContradictions(StatusFacts facts, EtcdAction[] now)
    {
        EtcdActionKind[] exclusive = [EtcdActionKind.Start, EtcdActionKind.Stop, EtcdActionKind.Repair, EtcdActionKind.Remove];
        var fates = from step in now
                    where exclusive.Contains(step.Kind)
                    from member in step.Members
                    group step.Kind by (member, step.Condition);
        Assert.True(fates.All(kinds => kinds.Distinct().Count() == 1), "two steps do opposite things to one member");

        string[] started = [.. now.Where(step => step.Kind == EtcdActionKind.Start).SelectMany(step => step.Members)];
        Assert.True(started.Length == 0 || now.All(step => step.Kind != EtcdActionKind.Stop), "a member starts before another has stopped");
        Assert.False(
            facts.Topology.Members.Any(m => started.Contains(m.Name) && facts.Data.KeepsLostData(m)), "a start would mix two histories");
    }
}
