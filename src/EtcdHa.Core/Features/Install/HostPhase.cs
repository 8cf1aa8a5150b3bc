using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// One phase of a procedure on a member's host. Each phase defines what it inspects, which changes it plans, how it applies them, and how
/// it detects drift. The planner, the run, the comparison and the dry run all iterate over a list of phases without depending on specific
/// ones.
/// </summary>
internal abstract class HostPhase
{
    /// <summary>The plan phase that this phase's steps are listed under.</summary>
    public abstract EtcdPlanPhase PlanPhase { get; }

    /// <summary>The progress text for this phase.</summary>
    public abstract string ProgressText { get; }

    /// <summary>
    /// Whether this phase starts etcd. If so, all hosts must finish the earlier phases first, because a new cluster needs a majority of its
    /// members to start together.
    /// </summary>
    public virtual bool StartsEtcd => false;

    public abstract IEnumerable<HostQuery> Queries(MemberTarget target);

    /// <summary>Returns the changes that this phase would make on an inspected host. Has no side effects.</summary>
    /// <param name="staged">The member's files in the staging folder. Some may not have been generated yet.</param>
    /// <returns>One change per step, including steps that change nothing.</returns>
    /// <exception cref="EtcdHaException">The host does not meet the requirements, or has files that must not be replaced.</exception>
    public abstract IReadOnlyList<StepChange> Decide(MemberFacts facts, StagedMemberPlan staged, PhaseFindings findings);

    /// <summary>Inspects the host again and applies the changes.</summary>
    public abstract Task ApplyAsync(HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken);

    /// <summary>Returns the differences between a host and the desired state of this phase. Has no side effects.</summary>
    public abstract IEnumerable<EtcdDifference> Compare(MemberDifferences host);
}

/// <summary>The host facts and warnings that phases report in addition to their changes.</summary>
internal sealed class PhaseFindings(EtcdPlanHost host)
{
    public EtcdPlanHost Host { get; set; } = host;
    public List<string> Warnings { get; } = [];
}
