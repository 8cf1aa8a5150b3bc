using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Engine;

/// <summary>The phases of a procedure for one observed state.</summary>
/// <param name="Summary">What the procedure will do, as one instruction without a period.</param>
internal sealed record ProcedurePlan(string Summary, IReadOnlyList<Phase> Phases)
{
    /// <summary>The phases that are needed, in order.</summary>
    public IReadOnlyList<Phase> Phases { get; } = [.. Phases.Where(phase => phase.IsNeeded)];

    /// <summary>Text that is shown between the summary and the phases, such as file diffs.</summary>
    public string? Details { get; init; }

    /// <summary>
    /// The errors of hosts that are left out. The phases run without these hosts, and the run then ends with these errors.
    /// </summary>
    public IReadOnlyList<Failure> LeftOut { get; init; } = [];

    /// <summary>Takes the hosts' locks. If null, the runner locks all reachable member hosts, which must be a majority.</summary>
    public PhaseStep? Lock { get; init; }

    /// <summary>
    /// Whether each host's lock and journal start only at its first change. Set this for a plan that was made without inspecting the hosts
    /// and may change nothing. Such a run must leave no trace, so the runner locks and records nothing in advance.
    /// </summary>
    public bool LocksOnDemand { get; init; }

    /// <summary>The <see cref="Lock"/> of a plan that changes no member's host.</summary>
    public static PhaseStep NoHosts { get; } = _ => Task.CompletedTask;

    public bool HasChanges => Phases.Any(phase => phase.Pending.Count > 0);

    /// <summary>The phases that run if there are no changes.</summary>
    public IReadOnlyList<Phase> AlwaysVerified => [.. Phases.Where(phase => phase.IsAlwaysVerified)];
}

/// <summary>
/// An operation that changes a cluster. A procedure observes the cluster and lists phases; <see cref="Runner"/> does everything else. Each
/// instance is used for one run.
/// </summary>
internal abstract class Procedure(ClusterContext context) : IAsyncDisposable
{
    /// <summary>The topology for the result. A phase sets it once the cluster has changed to another topology.</summary>
    public EtcdTopology Topology { get; protected set; } = context.Topology;

    /// <summary>Whether the procedure needs to write the staging folder. If false, the folder may be missing or read-only.</summary>
    public virtual bool WritesStagingFolder => true;

    /// <summary>
    /// Returns a final row for <see cref="EtcdOperation.Details"/>. The runner calls this method at the end, even after a failure.
    /// </summary>
    public virtual object? FinalDetail(EtcdRunOutcome outcome) => null;

    protected ClusterContext Context => context;

    /// <summary>The quorum guard that all phases of the run share.</summary>
    protected QuorumGuard QuorumGuard { get; } = context.NewQuorumGuard();

    /// <summary>Observes the cluster and lists the phases. Changes nothing. The runner calls it twice: for the confirmation, and again
    /// when it holds the locks.</summary>
    public abstract Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken);

    public ValueTask DisposeAsync() => CloseAsync();

    /// <summary>Closes the connections and files that the procedure has opened.</summary>
    protected virtual ValueTask CloseAsync() => ValueTask.CompletedTask;
}

/// <summary>A procedure whose phases are a pure function of an observed state.</summary>
/// <typeparam name="TState">An immutable record of what was observed.</typeparam>
internal abstract class Procedure<TState>(ClusterContext context) : Procedure(context)
{
    public sealed override async Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
        => Plan(await ObserveAsync(cancellationToken));

    /// <summary>Observes the cluster without changing it. Throws if no plan is possible in the observed state.</summary>
    protected abstract Task<TState> ObserveAsync(CancellationToken cancellationToken);

    protected abstract ProcedurePlan Plan(TState state);
}
