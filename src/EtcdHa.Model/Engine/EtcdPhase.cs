namespace EtcdHa;

/// <summary>One phase of an <see cref="EtcdOperation"/>.</summary>
public sealed record EtcdPhase : ICompactJson
{
    /// <summary>A stable name that is unique within the operation, such as <c>swap-data</c>.</summary>
    public required string Id { get; init; }

    /// <summary>What the phase does, in one sentence.</summary>
    public required string Description { get; init; }

    /// <summary>The planned changes; empty if the phase only runs checks.</summary>
    public required IReadOnlyList<EtcdPhaseChange> Changes { get; init => field = IndexedList.Of(value); }

    /// <summary>Whether the operation can no longer be rolled back once this phase has started.</summary>
    public bool IsPointOfNoReturn { get; init; }

    /// <summary>Whether the phase completed, failed or did not run.</summary>
    public EtcdPhaseOutcome Outcome { get; init; }

    /// <summary>Zero if the phase did not start.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>Whether the phase completed without having anything to do.</summary>
    internal bool WasIdle { get; init; }

    /// <summary>Returns the ID and the outcome, such as <c>swap-data: Completed</c>.</summary>
    public override string ToString() => $"{Id}: {Outcome}";
}

/// <summary>One planned change of an <see cref="EtcdPhase"/>.</summary>
/// <param name="Target">What is changed: the name of a member, the name of a control plane host, or the word <c>cluster</c> or
/// <c>workstation</c>.</param>
/// <param name="Action">The action on the target, such as <c>restart etcd</c>.</param>
public sealed record EtcdPhaseChange(string Target, string Action) : ICompactJson
{
    /// <summary>Returns the target and the action, such as <c>infra0: restart etcd</c>.</summary>
    public override string ToString() => $"{Target}: {Action}";
}

/// <summary>The outcome of an <see cref="EtcdPhase"/>.</summary>
public enum EtcdPhaseOutcome
{
    /// <summary>The command ended before it reached the phase.</summary>
    NotStarted,

    /// <summary>The phase made its changes and verified them.</summary>
    Completed,

    /// <summary>The phase failed. Some of its changes may have been made.</summary>
    Failed,
}
