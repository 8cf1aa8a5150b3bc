using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// One part (phase) of the installation on a member's host, such as configuring the kubelet or writing the manifest. A subclass defines
/// what to inspect on the host, which changes to plan, how to apply them, and how to detect drift from the topology.
/// </summary>
internal abstract class HostComponent
{
    /// <summary>The section of the plan in which the steps of this class are listed, for example the kubelet section.</summary>
    public abstract EtcdComponent Kind { get; }

    /// <summary>The text that the progress bar shows while this part of a member's installation runs.</summary>
    public abstract string ProgressText { get; }

    /// <summary>
    /// Whether this installation step starts etcd on the member's host. Such a step waits until the preceding steps have finished on all
    /// hosts, because a majority of a new cluster's members must start together.
    /// </summary>
    public virtual bool StartsEtcd => false;

    public abstract IEnumerable<HostQuery> Queries(MemberTarget target);

    /// <summary>Returns the changes that <see cref="ApplyAsync"/> would make on an inspected host, without making them.</summary>
    /// <param name="staged">The member's files in the staging folder. Some of the files may not have been generated yet.</param>
    /// <returns>One entry per installation step, including steps that change nothing.</returns>
    /// <exception cref="EtcdHaException">The host does not meet the requirements, or has files that must not be replaced.</exception>
    public abstract IReadOnlyList<StepChange> Decide(MemberFacts facts, StagedMemberPlan staged, PlanNotes findings);

    /// <summary>
    /// Inspects the host's current state, and then carries out this part of a member's installation, such as configuring the kubelet.
    /// </summary>
    public abstract Task ApplyAsync(HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken);

    /// <summary>Returns the differences between a host's current state and the state that <see cref="ApplyAsync"/> would produce.</summary>
    public abstract IEnumerable<EtcdDifference> Compare(MemberDifferences host);
}

/// <summary>Collects information about one host, and any warnings, while the installation plan for that host is being created.</summary>
internal sealed class PlanNotes(EtcdPlanHost host)
{
    public EtcdPlanHost Host { get; set; } = host;
    public List<string> Warnings { get; } = [];
}
