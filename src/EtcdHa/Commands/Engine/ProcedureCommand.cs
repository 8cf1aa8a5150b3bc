using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that changes a cluster through the runner. It shows one plan, asks once, and writes one
/// <see cref="EtcdOperation"/>. A run that does not complete is a terminating error.</summary>
public abstract class ProcedureCommand : ClusterCommand
{
    /// <summary>The timeouts and waivers that the cmdlet's parameters set.</summary>
    private protected virtual OperationSettings Limits => new();

    /// <summary>Creates the procedure from the cmdlet's parameters.</summary>
    /// <param name="members">The members that were chosen with -Member; all by default.</param>
    private protected abstract Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members);

    private protected sealed override Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterContext context = cluster.ContextFor(ThisRun.On(cluster.Topology), Limits with { IsDryRun = IsDryRun });
        return cluster.RunAsync(context, run => Create(run, cluster.Members), cancellationToken);
    }
}
