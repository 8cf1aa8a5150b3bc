using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// One part (phase) of the installation on a member's host, such as configuring the kubelet or writing the manifest. A subclass defines
/// what to inspect on the host, which changes to plan, how to apply them, and how to detect drift from the topology.
/// </summary>
internal abstract class HostPhase
{
    /// <summary>The section of the plan that lists the steps of this part of the installation.</summary>
    public abstract EtcdPlanPhase PlanPhase { get; }

    /// <summary>The text that the progress bar shows during this part of the installation.</summary>
    public abstract string ProgressText { get; }

    /// <summary>
    /// Whether this phase of the installation starts etcd. If so, all hosts must finish the earlier phases first, because a new cluster
    /// needs a majority of its members to start together.
    /// </summary>
    public virtual bool StartsEtcd => false;

    public abstract IEnumerable<HostQuery> Queries(MemberTarget target);

    /// <summary>Returns the changes that this phase of the installation would make on an inspected host. Has no side effects.</summary>
    /// <param name="staged">The member's files in the staging folder. Some may not have been generated yet.</param>
    /// <returns>One change per step, including steps that change nothing.</returns>
    /// <exception cref="EtcdHaException">The host does not meet the requirements, or has files that must not be replaced.</exception>
    public abstract IReadOnlyList<StepChange> Decide(MemberFacts facts, StagedMemberPlan staged, PhaseFindings findings);

    /// <summary>Inspects the host again, and makes the changes that this phase of the installation requires.</summary>
    public abstract Task ApplyAsync(HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken);

    /// <summary>Returns how a host differs from the state that this phase of the installation would produce.</summary>
    public abstract IEnumerable<EtcdDifference> Compare(MemberDifferences host);
}

/// <summary>Collects the host facts and warnings that are found while the installation on one host is planned.</summary>
internal sealed class PhaseFindings(EtcdPlanHost host)
{
    public EtcdPlanHost Host { get; set; } = host;
    public List<string> Warnings { get; } = [];
}
