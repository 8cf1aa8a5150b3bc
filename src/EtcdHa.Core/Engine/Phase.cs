namespace EtcdHa.Core.Engine;

/// <summary>
/// A check or an action that is part of a <see cref="Phase"/>. It fails if it throws or reports a host to
/// <see cref="RunEvents.HostFailed"/>.
/// </summary>
internal delegate Task PhaseAction(CancellationToken cancellationToken);

/// <summary>
/// One stage in the plan of a cluster operation, such as a restore. A phase consists of changes to make to the cluster, and of checks that
/// run before and after those changes.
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
    public IReadOnlyList<PhaseAction> Preconditions { get; init; } = [];

    /// <summary>
    /// Descriptions of the changes that the <see cref="Apply"/> callback may make. A description must not contain a timestamp or a random
    /// value, because EtcdHa computes the plan twice and requires identical descriptions. The plan is computed once before the hosts are
    /// locked, and once afterwards.
    /// </summary>
    public IReadOnlyList<EtcdPhaseChange> Pending { get; init; } = [];

    /// <summary>
    /// The callback that makes the planned changes, which are listed in <see cref="Pending"/>. The callback is not called if no changes are
    /// planned. It must be safe to call again after an interruption.
    /// </summary>
    public PhaseAction? Apply { get; init; }

    /// <summary>
    /// The callback that verifies the result of this <see cref="Phase"/> of the plan. The callback runs even if the phase had nothing to
    /// change. A phase can therefore consist of only this callback, in order to verify the results of earlier phases.
    /// </summary>
    public PhaseAction? Verify { get; init; }

    /// <summary>
    /// The cleanup action that runs if this part of the plan fails. The action does not run if the user cancels the cmdlet with Ctrl+C.
    /// </summary>
    public PhaseAction? OnFailure { get; init; }

    /// <summary>Whether the cluster operation can no longer be rolled back once this <see cref="Phase"/> of its plan has started.</summary>
    public bool IsPointOfNoReturn { get; init; }

    /// <summary>
    /// Whether a cluster operation continues on the remaining hosts after one host fails in this <see cref="Phase"/> of the plan. If true,
    /// the rest of the plan skips the failed host, and the host's error is reported when the operation ends. If the phase throws a
    /// <see cref="HostsFailedException"/>, the operation stops regardless of this property.
    /// </summary>
    public bool ContinuesWithoutFailedHosts { get; init; }

    /// <summary>
    /// Whether the <see cref="Verify"/> callback runs even if the whole plan has no changes. In that case, the callback runs without a
    /// confirmation prompt and without locking the hosts, even with -WhatIf.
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
