namespace EtcdHa.Core.Engine;

/// <summary>
/// A check or an action of a <see cref="Phase"/>. It fails if it throws or reports a host to <see cref="RunEvents.HostFailed"/>.
/// </summary>
internal delegate Task PhaseAction(CancellationToken cancellationToken);

/// <summary>One entry in a procedure's plan: its changes, and the checks before and after them.</summary>
/// <param name="Id">A stable lower-case name for plans, journals, results and tests, such as <c>swap-data</c>.</param>
/// <param name="Description">What the phase does, as one imperative sentence without a period.</param>
internal sealed record Phase(string Id, string Description)
{
    /// <summary>
    /// The checks that run before the first change of any phase, also with -WhatIf. They must not depend on a planned change, and must
    /// change nothing.
    /// </summary>
    public IReadOnlyList<PhaseAction> Preconditions { get; init; } = [];

    /// <summary>
    /// The changes that <see cref="Apply"/> may make. They must not contain a timestamp or a random value, because the plans from before
    /// and after the lock are compared.
    /// </summary>
    public IReadOnlyList<EtcdPhaseChange> Pending { get; init; } = [];

    /// <summary>Makes the changes; skipped if <see cref="Pending"/> is empty. It must be safe to repeat after an interruption.</summary>
    public PhaseAction? Apply { get; init; }

    /// <summary>Runs even if the phase had nothing to change, so a phase can consist of only a check of earlier phases.</summary>
    public PhaseAction? Verify { get; init; }

    /// <summary>Cleans up if the phase fails. It does not run after Ctrl+C.</summary>
    public PhaseAction? OnFailure { get; init; }

    /// <summary>Whether the operation can no longer be rolled back once this phase has started.</summary>
    public bool IsPointOfNoReturn { get; init; }

    /// <summary>Checks after its run whether the phase has stopped before its irreversible change.</summary>
    public Func<bool> IsStillReversible { get; init; } = () => false;

    /// <summary>
    /// Whether the rest of the plan continues without a host that fails in this phase. The host's error is reported at the end. A
    /// <see cref="HostsFailedException"/> still stops the operation.
    /// </summary>
    public bool ContinuesWithoutFailedHosts { get; init; }

    /// <summary>
    /// Whether <see cref="Verify"/> runs even if the whole plan has no changes. It then runs without a prompt or a lock, also with -WhatIf.
    /// </summary>
    public bool IsAlwaysVerified { get; init; }

    /// <summary>Checks after its run whether none of the pending changes was necessary.</summary>
    public Func<bool> WasIdle { get; init; } = () => false;

    /// <summary>Whether the observed state leaves the phase nothing to do. It still runs, in case that state changes.</summary>
    public bool IsExpectedIdle { get; init; }

    /// <summary>Whether <see cref="ProcedurePlan.Details"/> has the phase's changes, so that the preview does not repeat them.</summary>
    public bool IsInDetails { get; init; }

    /// <summary>Whether the preview and the prompt list the phase, and the console numbers it.</summary>
    public bool IsShown => !IsExpectedIdle || Verify is not null || IsPointOfNoReturn;

    /// <summary>If false, the phase is left out of the plan, and its preconditions are not checked.</summary>
    public bool IsNeeded => Pending.Count > 0 || Verify is not null;

    /// <summary>Returns phases that list every change that they might make, because only their run shows what is necessary.</summary>
    /// <param name="list">Is called again after each phase. A phase was idle if it is then no longer needed.</param>
    public static Phase[] Provisional(Func<Phase[]> list)
        => [.. list().Select(phase => phase with { WasIdle = () => list().Any(now => now.Id == phase.Id && !now.IsNeeded) })];

    /// <summary>If the condition is false, returns an empty phase, which is left out of the plan.</summary>
    public Phase When(bool condition) => condition ? this : new(Id, Description);

    public override string ToString() => $"{Id}: {Description}";
}

/// <summary>Creates the entries of <see cref="Phase.Pending"/>.</summary>
internal static class Change
{
    public static EtcdPhaseChange[] On(IEnumerable<EtcdMember> members, params string[] actions)
        => OnHosts(members.Select(member => member.Name), actions);

    public static EtcdPhaseChange[] On(EtcdMember member, params string[] actions) => On([member], actions);

    public static EtcdPhaseChange[] OnHosts(IEnumerable<string> hosts, params string[] actions)
        => [.. hosts.SelectMany(_ => actions, (host, action) => new EtcdPhaseChange(host, action))];

    /// <summary>For actions that go through etcd's API and belong to no particular host.</summary>
    public static EtcdPhaseChange[] OnCluster(params string[] actions) => OnHosts(["cluster"], actions);

    public static EtcdPhaseChange[] OnWorkstation(params string[] actions) => OnHosts(["workstation"], actions);
}
