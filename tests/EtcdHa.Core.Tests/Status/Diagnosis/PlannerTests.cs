using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Findings;
using static EtcdHa.Core.Tests.Status.Diagnosis.FactEdits;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class PlannerTests
{
    [Fact]
    public void A_rule_that_throws_costs_only_its_own_findings()
    {
        StatusFacts facts = Casebook.Cases["member: dead host"]();

        IReadOnlyList<EtcdFinding> findings = ClusterDiagnosis.Diagnose(facts, [Throwing, MemberFindings.FindMemberProblems]);

        Assert.Equal([EtcdFindingId.CheckFailed, EtcdFindingId.MemberUnreachable], findings.Select(finding => finding.Id));
        Wording.Mentions(findings[0].Evidence, nameof(Throwing), "the defect");
    }

    [Fact]
    public void The_same_step_on_several_hosts_becomes_one_even_if_the_evidence_differs()
    {
        IReadOnlyList<EtcdFinding> findings = Planner.Plan(Healthy, Healthy.Topology.Members.Select(member => Report(
            member, $"fault on {member.Address}", Proposals.Shell(Effect.ChangesHost, "Turn swap off.", [member], "swapoff -a"))));

        Assert.Equal(["infra0", "infra1", "infra2"], Assert.Single(Planner.NextSteps(findings)).Members);
    }

    [Fact]
    public void Stops_of_several_members_are_not_merged_into_one_that_would_be_refused()
    {
        IReadOnlyList<EtcdFinding> findings =
            Planner.Plan(Healthy, Healthy.Topology.Members.Select(member => Report(member, "a fault", Healthy.Commands.Stop(member))));

        Assert.Equal([1, 1, 1], Planner.NextSteps(findings).Select(step => step.Members.Count));
    }

    [Fact]
    public void A_split_without_a_staged_CA_leads_to_the_refresh_that_unblocks_its_restores()
    {
        StatusFacts facts = Casebook.Cases["data: every node was restored by hand, and the staging folder has no CA"]();

        Assert.Equal(EtcdActionKind.Refresh, Planner.NextSteps(ClusterDiagnosis.Diagnose(facts)).First().Kind);
    }

    private static Finding Report(EtcdMember member, string evidence, Proposal step)
        => new(EtcdFindingId.SwapEnabled, EtcdFindingSeverity.Warning, member.Name, evidence, step);

    private static IEnumerable<Finding> Throwing(StatusFacts facts) => throw new InvalidOperationException("the defect");
}
