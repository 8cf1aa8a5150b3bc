using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Makes one procedure of the same remedy on several hosts, and one finding of the same observation.</summary>
internal static class FindingMerge
{
    /// <param name="findings">Their steps have been checked, each for its own host.</param>
    public static IEnumerable<Finding> Apply(StatusFacts facts, IReadOnlyList<Finding> findings)
    {
        // A step covers all hosts that need it for the same kind of fault, even if their evidence differs.
        ILookup<(EtcdFindingId, object), Proposal> sameSteps = findings.Where(CanMerge)
            .SelectMany(finding => finding.Steps.Where(CanMerge).Select(step => (finding.Id, Step: step)))
            .ToLookup(one => (one.Id, KeyOf(one.Step)), one => one.Step);

        return findings.Select(WithMergedSteps).GroupBy(KeyOf).Select(same => MergeFindings([.. same]));

        Finding WithMergedSteps(Finding finding)
        {
            if (!CanMerge(finding))
            {
                return finding;
            }

            List<Proposal> steps = [];
            foreach (Proposal step in finding.Steps)
            {
                steps.Add(CanMerge(step) ? MergeSteps(facts, step, sameSteps[(finding.Id, KeyOf(step))]) : step);
            }

            return finding with { Steps = steps };
        }
    }

    // Each symptom may have another cause.
    private static bool CanMerge(Finding finding) => finding.Members.Count > 0 && !finding.IsSymptom;

    // What is safe for one member may cost the quorum for several.
    private static bool CanMerge(Proposal step)
    {
        bool takesOneMember = step.Kind == EtcdActionKind.Stop || step.Request is MembershipRequest or RestartRequest;
        bool isSpecificToHost = step.LosesData || step.HasArguments || step.Manifest is not null;
        return step.Members.Count == 1 && !takesOneMember && !isSpecificToHost;
    }

    private static object KeyOf(Finding finding)
        => CanMerge(finding) ? (finding.Id, finding.Severity, finding.IsCause, finding.CausedBy, finding.Evidence) : finding;

    private static object KeyOf(Proposal step) => (
        step.Cmdlet?.Name, step.Kind, step.Request?.MayLoseQuorum, step.Effects, step.Description, step.Instructions, step.Sequel,
        step.Blocker, new ConditionSet(step.Conditions));

    private static Finding MergeFindings(Finding[] same)
    {
        IEnumerable<Proposal> steps = same.SelectMany(finding => finding.Steps);
        if (same.Length > 1)
        {
            // The steps that lose nothing come first, whichever host they are for.
            steps = steps.OrderBy(step => step.LosesData);
        }

        return same[0] with
        {
            Members = [.. same.SelectMany(finding => finding.Members).Distinct()],
            Stops = [.. same.SelectMany(finding => finding.Stops).Distinct()],
            Steps = [.. steps],
        };
    }

    private static Proposal MergeSteps(StatusFacts facts, Proposal step, IEnumerable<Proposal> same)
    {
        EtcdMember[] members = [.. same.SelectMany(one => one.Members).Distinct()];
        if (members.Length == 1)
        {
            return step;
        }

        Proposal merged = step with { Members = members };
        if (step.Request is { } request)
        {
            merged = merged.WithRequest(request with { Targets = members });
        }

        // The command may refuse for several members what it allows for one.
        Proposal[] result = StepCheck.Apply(facts, merged);
        bool hasSameVerdict = result.Length == 1 && result[0].Blocker == step.Blocker;
        return hasSameVerdict ? result[0] : step;
    }
}
