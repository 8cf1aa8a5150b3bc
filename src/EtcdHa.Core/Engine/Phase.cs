namespace EtcdHa.Core.Engine;

/// <summary>
/// A check or an action that is part of a <see cref="Phase"/>. It fails if it throws or reports a host to
/// <see cref="RunEvents.HostFailed"/>.
/// </summary>
internal delegate Task PhaseStep(CancellationToken cancellationToken);

/// <summary>
/// One part of the plan for a cluster operation. For example, a restore consists of several such parts, which are called phases. A phase
/// consists of checks and of the changes to make to the cluster.
/// </summary>
/// <param name="Id">The stable lower-case name that identifies the phase in plans, journals, results and tests, such as
/// <c>swap-data</c>.</param>
/// <param name="Description">What the phase does, as one imperative sentence without a period.</param>
internal sealed record Phase(string Id, string Description)
{
    /// <summary>
    /// The checks that must pass before a cluster operation changes anything. <see cref="Runner"/> runs the preconditions of the whole plan
    /// before the plan's first change, so a precondition must not depend on any planned change. A precondition must not change anything
    /// itself, because it also runs with -WhatIf.
    /// </summary>
    public IReadOnlyList<PhaseStep> Preconditions { get; init; } = [];

    /// <summary>
    /// Descriptions of the changes that <see cref="Apply"/> may make. <see cref="Runner"/> computes the plan twice, before and after it
    /// locks the hosts, and requires the same descriptions both times. A description therefore must not contain a timestamp or a random
    /// value.
    /// </summary>
    public IReadOnlyList<EtcdPhaseChange> Pending { get; init; } = [];

    /// <summary>
    /// The callback that makes the planned changes, which are listed in <see cref="Pending"/>. The callback is not called if no changes are
    /// planned. It must be safe to call again after an interruption.
    /// </summary>
    public PhaseStep? Apply { get; init; }

    /// <summary>
    /// The callback that verifies the result of this part of the plan. The callback runs even if this part had nothing to change. To verify
    /// earlier parts of the plan in a separate part, add a <see cref="Phase"/> that has this callback and no changes.
    /// </summary>
    public PhaseStep? Verify { get; init; }

    /// <summary>
    /// The cleanup action that runs if this part of the plan fails. The action does not run if the user cancels the cmdlet with Ctrl+C.
    /// </summary>
    public PhaseStep? OnFailure { get; init; }

    /// <summary>Whether starting this part of the plan makes it impossible to roll back the cluster operation.</summary>
    public bool IsPointOfNoReturn { get; init; }

    /// <summary>
    /// Whether a cluster operation continues on the remaining hosts after one host fails in this part of the plan. If true, the rest of the
    /// plan skips the failed host, and the host's error is reported when the operation ends. A <see cref="HostsFailedException"/> always
    /// stops the operation, even if this property is true.
    /// </summary>
    public bool ContinuesWithoutFailedHosts { get; init; }

    /// <summary>
    /// Whether the <see cref="Verify"/> callback runs even if the whole plan has no changes. That callback checks the result of this part
    /// of the plan. For a plan without changes, the cmdlet runs the callback without asking for confirmation and without locking the hosts.
    /// It also does so if -WhatIf is specified.
    /// </summary>
    public bool IsAlwaysVerified { get; init; }

    /// <summary>
    /// Whether this <see cref="Phase"/> has a change to make or a result to verify. If false, it is left out of the plan, and its
    /// preconditions are not checked.
    /// </summary>
    public bool IsNeeded => Pending.Count > 0 || Verify is not null;

    /// <summary>
    /// Makes this part of the plan conditional. If the condition is true, returns this object. If the condition is false, returns an empty
    /// copy, which is left out of the plan.
    /// </summary>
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

    /// <summary>
    /// Creates one plan entry for each given action. Use this method for actions that go through etcd's API and do not belong to a
    /// particular host.
    /// </summary>
    public static EtcdPhaseChange[] OnCluster(params string[] actions) => OnHosts(["cluster"], actions);

    public static EtcdPhaseChange[] OnWorkstation(params string[] actions) => OnHosts(["workstation"], actions);
}
