namespace EtcdHa.Core.Engine;

/// <summary>
/// A check or an action that is part of a <see cref="Phase"/>. It fails if it throws or reports a host to
/// <see cref="RunEvents.HostFailed"/>.
/// </summary>
internal delegate Task PhaseStep(CancellationToken cancellationToken);

/// <summary>One stage of a <see cref="Procedure"/>, with its checks and the changes that the cluster's current state requires.</summary>
/// <param name="Id">A stable name in lower case, such as <c>swap-data</c>. Plans, journals, results and tests use it.</param>
/// <param name="Description">What the phase does, as one instruction without a period.</param>
internal sealed record Phase(string Id, string Description)
{
    /// <summary>
    /// The checks that do not depend on earlier phases. <see cref="Runner"/> runs these checks for all phases before the first change. The
    /// checks must change nothing, because -WhatIf runs them too.
    /// </summary>
    public IReadOnlyList<PhaseStep> Preconditions { get; init; } = [];

    /// <summary>
    /// The changes that <see cref="Apply"/> may make. <see cref="Runner"/> plans twice and compares the two lists, so an entry must not
    /// contain a time or a random value.
    /// </summary>
    public IReadOnlyList<EtcdPhaseChange> Pending { get; init; } = [];

    /// <summary>
    /// Makes the changes. This step runs only if changes are pending, and must be safe to run again after an interruption.
    /// </summary>
    public PhaseStep? Apply { get; init; }

    /// <summary>
    /// Verifies the outcome of this phase, even if no change was pending. A check that depends on earlier phases belongs in a phase that
    /// sets only this property.
    /// </summary>
    public PhaseStep? Verify { get; init; }

    /// <summary>Cleans up after this phase has failed. This step does not run after Ctrl+C.</summary>
    public PhaseStep? OnFailure { get; init; }

    /// <summary>Whether rollback becomes impossible once this phase has started.</summary>
    public bool IsPointOfNoReturn { get; init; }

    /// <summary>
    /// Whether the procedure continues after a host fails in this phase. Later phases then skip the failed host, and its error is reported
    /// at the end. To stop the procedure anyway, the phase throws <see cref="HostsFailedException"/>.
    /// </summary>
    public bool ContinuesWithoutFailedHosts { get; init; }

    /// <summary>
    /// Whether <see cref="Verify"/> runs even if the whole plan has no changes. The step then runs without a confirmation or a lock, and
    /// also with -WhatIf.
    /// </summary>
    public bool IsAlwaysVerified { get; init; }

    /// <summary>
    /// Whether the phase has a pending change or a verification. A phase that has neither is left out of the plan, and its preconditions
    /// are not checked.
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
