namespace EtcdHa.Core.Engine;

/// <summary>A check or an action. The step fails if it throws or reports a host to <see cref="RunEvents.HostFailed"/>.</summary>
internal delegate Task PhaseStep(CancellationToken cancellationToken);

/// <summary>One step of a runbook, as it applies to the observed state.</summary>
/// <param name="Id">A stable name in lower case, such as <c>swap-data</c>. Plans, journals, results and tests use it.</param>
/// <param name="Description">What the phase does, as one instruction without a period.</param>
internal sealed record Phase(string Id, string Description)
{
    /// <summary>
    /// Checks that do not depend on earlier phases. The runner runs the preconditions of all phases before the first change. They must
    /// change nothing, because -WhatIf runs them too.
    /// </summary>
    public IReadOnlyList<PhaseStep> Preconditions { get; init; } = [];

    /// <summary>The changes that <see cref="Apply"/> may make. The runner compares them between two observations, so they must not contain
    /// a time or a random value.</summary>
    public IReadOnlyList<EtcdPhaseChange> Pending { get; init; } = [];

    /// <summary>
    /// Makes the changes. This step runs only if changes are pending, and must be safe to run again after an interruption.
    /// </summary>
    public PhaseStep? Apply { get; init; }

    /// <summary>
    /// Checks the result, even if no change was pending. For a check that depends on earlier phases, use a phase that has only this step.
    /// </summary>
    public PhaseStep? Verify { get; init; }

    /// <summary>Cleans up after this phase has failed. This step does not run after Ctrl+C.</summary>
    public PhaseStep? OnFailure { get; init; }

    /// <summary>Whether rollback becomes impossible once this phase has started.</summary>
    public bool IsPointOfNoReturn { get; init; }

    /// <summary>
    /// Whether the run continues after a host fails in this phase. The later phases then use the other hosts, and the run ends with the
    /// failed host's error. A phase that cannot continue throws <see cref="HostsFailedException"/>.
    /// </summary>
    public bool ContinuesWithoutFailedHosts { get; init; }

    /// <summary>
    /// Whether <see cref="Verify"/> runs even if the whole plan has no changes. The step then runs without a confirmation or a lock, and
    /// also with -WhatIf.
    /// </summary>
    public bool IsAlwaysVerified { get; init; }

    /// <summary>
    /// Whether the phase has a pending change or a verification. Other phases are left out of the plan, with their preconditions.
    /// </summary>
    public bool IsNeeded => Pending.Count > 0 || Verify is not null;

    /// <summary>Returns this phase if the condition is true; otherwise an empty phase, which the plan leaves out.</summary>
    public Phase When(bool condition) => condition ? this : new(Id, Description);

    public override string ToString() => $"{Id}: {Description}";
}

/// <summary>Builds the entries of <see cref="Phase.Pending"/>.</summary>
internal static class Change
{
    public static EtcdPhaseChange[] On(IEnumerable<EtcdMember> members, params string[] actions)
        => OnHosts(members.Select(member => member.Name), actions);

    public static EtcdPhaseChange[] On(EtcdMember member, params string[] actions) => On([member], actions);

    public static EtcdPhaseChange[] OnHosts(IEnumerable<string> hosts, params string[] actions)
        => [.. hosts.SelectMany(_ => actions, (host, action) => new EtcdPhaseChange(host, action))];

    /// <summary>Lists changes that are made through etcd's API.</summary>
    public static EtcdPhaseChange[] OnCluster(params string[] actions) => OnHosts(["cluster"], actions);

    public static EtcdPhaseChange[] OnWorkstation(params string[] actions) => OnHosts(["workstation"], actions);
}
