namespace EtcdHa.Core.Engine;

/// <summary>A check or an action. It fails if it throws, or if it reports a host to <see cref="RunEvents.HostFailed"/>.</summary>
internal delegate Task PhaseStep(CancellationToken cancellationToken);

/// <summary>One step of a runbook, as it applies to the observed state.</summary>
/// <param name="Id">A stable name in lower case, such as <c>swap-data</c>. Plans, journals, results and tests use it.</param>
/// <param name="Description">What the phase does, as one instruction without a period.</param>
internal sealed record Phase(string Id, string Description)
{
    /// <summary>Checks that do not depend on earlier phases. The runner runs those of all phases before the first change. They must
    /// change nothing, because -WhatIf runs them too.</summary>
    public IReadOnlyList<PhaseStep> Preconditions { get; init; } = [];

    /// <summary>The changes that <see cref="Apply"/> may make. The runner compares them between two observations, so they must not contain
    /// a time or a random value.</summary>
    public IReadOnlyList<EtcdPhaseChange> Pending { get; init; } = [];

    /// <summary>Makes the changes. It runs only if some are pending, and it must be safe to run again after an interruption.</summary>
    public PhaseStep? Apply { get; init; }

    /// <summary>Checks the result, also if no change was pending. A phase with nothing else is a check that depends on earlier
    /// phases.</summary>
    public PhaseStep? Verify { get; init; }

    /// <summary>Cleans up after this phase has failed. It does not run after Ctrl+C.</summary>
    public PhaseStep? OnFailure { get; init; }

    /// <summary>True if the procedure cannot be rolled back once this phase has started.</summary>
    public bool IsPointOfNoReturn { get; init; }

    /// <summary>True if a host that fails in this phase does not stop the run. The later phases continue with the other hosts, and the
    /// run ends with that host's error. A phase that cannot continue throws <see cref="HostsFailedException"/>.</summary>
    public bool ContinuesWithoutFailedHosts { get; init; }

    /// <summary>True if <see cref="Verify"/> runs even if the whole plan has no changes. It then runs without a confirmation or a lock,
    /// and also with -WhatIf.</summary>
    public bool IsAlwaysVerified { get; init; }

    /// <summary>A phase with no pending change and no verification is left out of the plan, with its preconditions.</summary>
    public bool IsNeeded => Pending.Count > 0 || Verify is not null;

    /// <summary>This phase if the condition holds, and otherwise one that is not needed.</summary>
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

    /// <summary>Changes that are made through etcd's API.</summary>
    public static EtcdPhaseChange[] OnCluster(params string[] actions) => OnHosts(["cluster"], actions);

    public static EtcdPhaseChange[] OnWorkstation(params string[] actions) => OnHosts(["workstation"], actions);
}
