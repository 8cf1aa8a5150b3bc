using EtcdHa.Completion;

namespace EtcdHa.Commands;

/// <summary>A cmdlet that always changes the whole cluster. It has no -Member parameter. It refuses a piped result that describes one
/// member, because the operator who filtered such results does not mean the whole cluster.</summary>
public abstract class WholeClusterCommand : ProcedureCommand
{
    /// <summary>The topology of the cluster, or the path of its file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation(RefusesMemberResults = true)]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>Not a parameter: the cmdlet works on the whole cluster.</summary>
    public sealed override string[]? Member { get; set; }
}
