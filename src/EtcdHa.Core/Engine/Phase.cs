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
    /// The checks that must pass before the operation changes anything. <see cref="Runner"/> runs the checks of all phases up front, so a
    /// check must not depend on the work of an earlier phase. A check must also change nothing, because it runs with -WhatIf too.
    /// </summary>
    public IReadOnlyList<PhaseStep> Preconditions { get; init; } = [];

    /// <summary>
    /// Descriptions of the changes that <see cref="Apply"/> may make. A description must not contain a time or a random value, because
    /// <see cref="Runner"/> computes the plan twice and requires the same descriptions both times.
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
    /// Whether the <see cref="Verify"/> check runs even if the plan has no changes. In that case, the check runs without a confirmation
    /// prompt or a lock, and also runs with -WhatIf.
    /// </summary>
    public bool IsAlwaysVerified { get; init; }

    /// <summary>
    /// Whether this phase of the operation has a change to make or a result to verify. A phase that has neither is left out of the plan,
    /// and its preconditions are not checked.
    /// </summary>
    public bool IsNeeded => Pending.Count > 0 || Verify is not null;

    /// <summary>Makes a phase of an operation conditional. If the condition is false, returns a phase without changes or checks, which is
    /// left out of the plan.</summary>
    public Phase When(bool condition) => condition ? this : new(Id, Description);

    public override string ToString() => $"{Id}: {Description}";
}

/// <summary>Creates the descriptions of planned changes, each with a target and an action, for <see cref="Phase.Pending"/>.</summary>
internal static class Change
{
    public static EtcdPhaseChange[] On(IEnumerable<EtcdMember> members, params string[] actions)
        => OnHosts(members.Select(member => member.Name), actions);

    public static EtcdPhaseChange[] On(EtcdMember member, params string[] actions) => On([member], actions);

    public static EtcdPhaseChange[] OnHosts(IEnumerable<string> hosts, params string[] actions)
        => [.. hosts.SelectMany(_ => actions, (host, action) => new EtcdPhaseChange(host, action))];

    /// <summary>Creates the descriptions of planned changes that are made through etcd's API instead of on a host.</summary>
    public static EtcdPhaseChange[] OnCluster(params string[] actions) => OnHosts(["cluster"], actions);

    public static EtcdPhaseChange[] OnWorkstation(params string[] actions) => OnHosts(["workstation"], actions);
}
