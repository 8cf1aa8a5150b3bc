using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// One part of a procedure on a member's host. A planner, a run, a comparison and a dry run all walk a list of these and know none by name:
/// what a phase looks at, what it decides, how it does it, and what of it can be found different later stand here, in one place.
/// </summary>
internal abstract class HostPhase
{
    /// <summary>What its steps are filed under.</summary>
    public abstract EtcdPlanPhase Part { get; }

    /// <summary>What is being done, for a progress.</summary>
    public abstract string Doing { get; }

    /// <summary>True when etcd starts by it: then every host must be as far, as a new cluster needs a majority to start together.</summary>
    public virtual bool StartsEtcd => false;

    public abstract IEnumerable<HostQuery> Queries(MemberTarget target);

    /// <summary>What it would change on a host that was looked at. Pure.</summary>
    /// <param name="staged">The member's files in the staging folder, some perhaps still to be made.</param>
    /// <returns>One change a step, unchanged ones too.</returns>
    /// <exception cref="EtcdHaException">The host is not fit for it, or holds what must not be replaced.</exception>
    public abstract IReadOnlyList<StepChange> Decide(MemberFacts facts, StagedMemberPlan staged, PhaseFindings findings);

    /// <summary>Does it, on a host that it looks at once more.</summary>
    public abstract Task ApplyAsync(HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken);

    /// <summary>In what a host differs from what this phase would have made of it. Pure.</summary>
    public abstract IEnumerable<EtcdDifference> Compare(MemberDifferences host);
}

/// <summary>What phases tell about a host beside its changes.</summary>
internal sealed class PhaseFindings(EtcdPlanHost host)
{
    public EtcdPlanHost Host { get; set; } = host;
    public List<string> Warnings { get; } = [];
}
