using EtcdHa.Completion;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that always change the whole cluster, and so have no -Member parameter. These cmdlets refuse pipeline input
/// that describes a single member, because the operator probably did not intend to change all members.
/// </summary>
public abstract class WholeClusterCommand : ProcedureCommand
{
    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>Hides the inherited -Member parameter, because this cmdlet always works on all members of the cluster.</summary>
    public sealed override string[]? Member { get; set; }
}
