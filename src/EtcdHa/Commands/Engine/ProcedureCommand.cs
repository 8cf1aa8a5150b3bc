using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Engine;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that change a cluster by running a <see cref="Procedure"/>. Such a cmdlet shows one plan, asks for one
/// confirmation, and writes one <see cref="EtcdOperation"/>. A failure is a terminating error.
/// </summary>
public abstract class ProcedureCommand : ClusterCommand
{
    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The timeouts and safety overrides, such as -AllowQuorumLoss.</summary>
    private protected virtual OperationSettings Limits => new();

    private protected sealed override bool ChangesClusters => true;

    /// <param name="members">The members from -Member; all members by default.</param>
    private protected abstract Procedure Create(ClusterContext context, IReadOnlyList<EtcdMember> members);

    private protected override Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        ClusterContext context = cluster.ContextFor(ThisRun.On(cluster.Topology), Limits with { IsDryRun = IsDryRun });
        return cluster.RunAsync(context, run => Create(run, cluster.Members), cancellationToken);
    }
}
