namespace EtcdHa;

/// <summary>One phase of an <see cref="EtcdOperation"/>.</summary>
public sealed record EtcdPhase : ICompactJson
{
    /// <summary>
    /// The fixed name that identifies one phase (stage) of a cluster operation, such as <c>swap-data</c> in a restore. The name is unique
    /// within the operation.
    /// </summary>
    public required string Id { get; init; }

    /// <summary>A one-sentence description of one phase (stage) of a cluster operation, such as a restore.</summary>
    public required string Description { get; init; }

    /// <summary>The changes that were planned for this phase of the operation. Empty if the phase only runs checks.</summary>
    public required IReadOnlyList<EtcdPhaseChange> Changes { get; init => field = IndexedList.Of(value); }

    /// <summary>Whether the operation can no longer be rolled back once this phase has started.</summary>
    public bool IsPointOfNoReturn { get; init; }

    /// <summary>Whether this phase (stage) of the cluster operation completed, failed or did not run.</summary>
    public EtcdPhaseOutcome Outcome { get; init; }

    /// <summary>How long this phase (stage) of the cluster operation took; zero if the phase did not start.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>
    /// Returns the ID and the outcome of this phase (stage) of the cluster operation, such as <c>swap-data: Completed</c>.
    /// </summary>
    public override string ToString() => $"{Id}: {Outcome}";
}

/// <summary>One change that is planned for a stage of a cluster operation (an <see cref="EtcdPhase"/>).</summary>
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
    /// <summary>The command ended before it reached this phase (stage) of the cluster operation.</summary>
    NotStarted,

    /// <summary>This phase (stage) of the cluster operation made its changes and verified them.</summary>
    Completed,

    /// <summary>This phase (stage) of the cluster operation failed. Some of its changes may have been made.</summary>
    Failed,
}
