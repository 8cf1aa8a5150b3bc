using System.Collections;
using System.Management.Automation.Language;

namespace EtcdHa.Completion;

/// <summary>Completes a cluster name from the topology on the command line.</summary>
public sealed class ClusterNameCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => MemberCompleter.Topologies(bound, command).Select(topology => (topology.ToString(), topology.Path ?? topology.ToString()));
}
