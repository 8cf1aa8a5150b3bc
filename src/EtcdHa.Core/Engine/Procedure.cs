using EtcdHa.Core.Cluster.Quorum;

namespace EtcdHa.Core.Engine;

/// <summary>The phases that a <see cref="Procedure"/> must run in the cluster's current state.</summary>
/// <param name="Summary">What the procedure will do, as one imperative sentence without a period.</param>
internal sealed record ProcedurePlan(string Summary, IReadOnlyList<Phase> Phases)
{
    /// <summary>The phases in order, without those that have nothing to do.</summary>
    public IReadOnlyList<Phase> Phases { get; } = [.. Phases.Where(phase => phase.IsNeeded)];

    /// <summary>
    /// Checks that run once, before the confirmation. They may write temporary files on the hosts, except with -WhatIf.
    /// </summary>
    public PhaseAction? Preflight { get; init; }

    /// <summary>Runs if a failure or Ctrl+C ends the phases early. The hosts are still locked, and the token is not canceled.</summary>
    public PhaseAction? OnAbort { get; init; }

    /// <summary>Text that -WhatIf shows after the summary, such as file diffs.</summary>
    public string? Details { get; init; }

    /// <summary>A short form of <see cref="Details"/> for the prompt, which shows as many of its lines as fit.</summary>
    public string? BriefDetails { get; init; }

    /// <summary>Lines that the operator must read before confirming. They are never shortened.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Warnings that only the prompt shows.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The sentence after "Data loss:"; null if the procedure does not touch the data.</summary>
    public string? DataLoss { get; init; }

    /// <summary>The sentence after "Downtime:"; null if only -AllowQuorumLoss can cause any.</summary>
    public string? Downtime { get; init; }

    /// <summary>Whether the plan disrupts no running member. A cmdlet of the guide then needs no confirmation.</summary>
    public bool IsRoutine { get; init; }

    /// <summary>The errors of the hosts that the plan leaves out. They are reported after the plan has run on the other hosts.</summary>
    public IReadOnlyList<Failure> LeftOut { get; init; } = [];

    /// <summary>Locks the hosts. If null, all reachable hosts are locked, and they must be a majority.</summary>
    public PhaseAction? Lock { get; init; }

    /// <summary>
    /// Whether each host is locked at its first change, instead of all hosts in advance. The plan is then not made a second time, and a
    /// host that needs no change gets no lock and no journal entry.
    /// </summary>
    public bool LocksOnDemand { get; init; }

    /// <summary>The <see cref="Lock"/> of a plan that changes no member's host.</summary>
    public static PhaseAction NoHosts { get; } = _ => Task.CompletedTask;

    public bool HasChanges => Phases.Any(phase => phase.Pending.Count > 0);

    public IReadOnlyList<Phase> Shown => [.. Phases.Where(phase => phase.IsShown)];

    public IReadOnlyList<Phase> AlwaysVerified => [.. Phases.Where(phase => phase.IsAlwaysVerified)];
}

/// <summary>
/// An operation that changes a cluster. It returns a plan, which <see cref="Runner"/> runs. An instance is used only once.
/// </summary>
internal abstract class Procedure(ClusterContext context) : IAsyncDisposable
{
    /// <summary>The topology for the <see cref="EtcdOperation"/> result. A phase that changes the members or settings updates it.</summary>
    public EtcdTopology Topology { get; protected set; } = context.Topology;

    /// <summary>Whether the procedure needs to write the staging folder. If false, the folder may be missing or read-only.</summary>
    public virtual bool WritesStagingFolder => true;

    /// <summary>Whether the procedure may use or overwrite generated files in the staging folder. It then refuses edited ones.</summary>
    public virtual bool UsesGeneratedFiles => WritesStagingFolder;

    /// <summary>Returns the text that the operator sees after a run without errors; null if there is none.</summary>
    public Func<Message>? Afterword { get; protected set; }

    protected ClusterContext Context => context;

    /// <summary>The one quorum guard that all phases share.</summary>
    protected QuorumGuard QuorumGuard { get; } = context.NewQuorumGuard();

    /// <summary>
    /// Inspects the cluster and changes nothing. <see cref="Runner"/> calls it before the confirmation, and again after the lock.
    /// </summary>
    public abstract Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken);

    public ValueTask DisposeAsync() => CloseAsync();

    /// <summary>Closes the connections and files that the procedure has opened.</summary>
    protected virtual ValueTask CloseAsync() => ValueTask.CompletedTask;
}

/// <summary>
/// A procedure that first observes, and then plans from the observed state without reading the cluster again. The phases may use the
/// connections that the observation has opened.
/// </summary>
/// <typeparam name="TState">An immutable record.</typeparam>
internal abstract class Procedure<TState>(ClusterContext context) : Procedure(context)
{
    public sealed override async Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
        => Plan(await ObserveAsync(cancellationToken));

    /// <summary>Changes nothing. Throws if no plan is possible in the cluster's state.</summary>
    protected abstract Task<TState> ObserveAsync(CancellationToken cancellationToken);

    protected abstract ProcedurePlan Plan(TState state);
}
