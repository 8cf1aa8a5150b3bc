using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Engine;

/// <summary>
/// The plan of a cluster operation (<see cref="Procedure"/>): the steps that the operation must run, given the current state of the
/// cluster.
/// </summary>
/// <param name="Summary">One sentence that tells the user what the operation will do, in the imperative and without a final period.</param>
internal sealed record ProcedurePlan(string Summary, IReadOnlyList<Phase> Phases)
{
    /// <summary>The steps of the plan, in the order in which they run. Steps that have nothing to do are left out.</summary>
    public IReadOnlyList<Phase> Phases { get; } = [.. Phases.Where(phase => phase.IsNeeded)];

    /// <summary>
    /// Checks that run once, before the confirmation. They may write temporary files on the hosts, so they do not run with -WhatIf.
    /// </summary>
    public PhaseAction? Preflight { get; init; }

    /// <summary>Text that -WhatIf shows after the summary, such as file diffs.</summary>
    public string? Details { get; init; }

    /// <summary>A short form of <see cref="Details"/> for the prompt, which shows as many of its lines as fit.</summary>
    public string? BriefDetails { get; init; }

    /// <summary>Lines that the operator must read before confirming. They are never shortened.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Warnings for the prompt, in addition to those that the procedure has reported.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The sentence after "Data loss:"; null if the procedure does not touch the data.</summary>
    public string? DataLoss { get; init; }

    /// <summary>The sentence after "Downtime:"; null if only -AllowQuorumLoss can cause any.</summary>
    public string? Downtime { get; init; }

    /// <summary>Whether the plan disturbs no running member. A single step of the guide then needs no confirmation.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>
    /// The errors that caused hosts to be excluded from the plan. The plan runs on the remaining hosts, and these errors are reported after
    /// the plan has run.
    /// </summary>
    public IReadOnlyList<Failure> LeftOut { get; init; } = [];

    /// <summary>
    /// An optional function that locks the hosts before the plan runs. If this property is null, the default locking is used: all reachable
    /// member hosts are locked, and the plan runs only if a majority of the member hosts is reachable.
    /// </summary>
    public PhaseAction? Lock { get; init; }

    /// <summary>
    /// Whether each host is locked at its first change, instead of all hosts in advance. The plan is then not made a second time, and a
    /// host that needs no change gets no lock and no journal entry.
    /// </summary>
    public bool LocksOnDemand { get; init; }

    /// <summary>
    /// A locking function that locks no host. Assign it to <see cref="Lock"/> if the plan does not change any member's host.
    /// </summary>
    public static PhaseAction NoHosts { get; } = _ => Task.CompletedTask;

    public bool HasChanges => Phases.Any(phase => phase.Pending.Count > 0);

    /// <summary>The verification steps that run even if the plan has nothing to change.</summary>
    public IReadOnlyList<Phase> AlwaysVerified => [.. Phases.Where(phase => phase.IsAlwaysVerified)];
}

/// <summary>
/// An operation that changes a cluster. The operation inspects the cluster and returns a plan. <see cref="Runner"/> then asks the user to
/// confirm the plan, locks the hosts, and runs the plan. Each instance of this class is used only once.
/// </summary>
internal abstract class Procedure(ClusterContext context) : IAsyncDisposable
{
    /// <summary>
    /// The topology that the cmdlet returns in its <see cref="EtcdOperation"/> result. A plan step that changes the cluster's members or
    /// settings stores the updated topology in this property.
    /// </summary>
    public EtcdTopology Topology { get; protected set; } = context.Topology;

    /// <summary>Whether the procedure needs to write the staging folder. If false, the folder may be missing or read-only.</summary>
    public virtual bool WritesStagingFolder => true;

    /// <summary>Whether the procedure may use or overwrite generated files in the staging folder. It then refuses edited ones.</summary>
    public virtual bool UsesGeneratedFiles => WritesStagingFolder;

    protected ClusterContext Context => context;

    /// <summary>The quorum guard that all steps of this cluster operation share.</summary>
    protected QuorumGuard QuorumGuard { get; } = context.NewQuorumGuard();

    /// <summary>
    /// Inspects the cluster and returns the plan of this operation, without changing anything. <see cref="Runner"/> calls this method
    /// twice: first to show the plan to the user for confirmation, and again after the hosts are locked.
    /// </summary>
    public abstract Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken);

    public ValueTask DisposeAsync() => CloseAsync();

    /// <summary>Closes the connections and files that the procedure has opened.</summary>
    protected virtual ValueTask CloseAsync() => ValueTask.CompletedTask;
}

/// <summary>A cluster operation that first observes the cluster, and then derives its plan only from the observed state.</summary>
/// <typeparam name="TState">An immutable record of the observed cluster state.</typeparam>
internal abstract class Procedure<TState>(ClusterContext context) : Procedure(context)
{
    public sealed override async Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
        => Plan(await ObserveAsync(cancellationToken));

    /// <summary>
    /// Reads the state of the cluster without changing anything. Throws if the operation cannot be planned for a cluster in that state.
    /// </summary>
    protected abstract Task<TState> ObserveAsync(CancellationToken cancellationToken);

    protected abstract ProcedurePlan Plan(TState state);
}
