using System.Runtime.CompilerServices;
using EtcdHa.Completion;

namespace EtcdHa.Commands;

/// <summary>
/// Marks the topology object in the results of a failed Test-EtcdHost. Unlike a property of the results, that object reaches the later
/// cmdlets through every filter and projection.
/// </summary>
internal static class FailedHostTests
{
    private static readonly ConditionalWeakTable<EtcdTopology, string> Members = [];

    /// <summary>Returns a copy of the topology for the results.</summary>
    public static EtcdTopology Mark(EtcdTopology topology, IEnumerable<EtcdHostCheck> checks)
    {
        EtcdTopology copy = topology with { };
        if (string.Join(", ", checks.Where(check => !check.Passed).Select(check => check.Member.Name).Distinct()) is [_, ..] failed)
        {
            Members.Add(copy, failed);
        }

        return copy;
    }

    /// <summary>Returns the names of the members that have failed; null unless the topology comes from a failed test.</summary>
    public static string? Of(EtcdTopology? topology)
    {
        if (topology is null)
        {
            return null;
        }

        return Members.TryGetValue(topology, out string? failed) ? failed
            : Of(TopologyTransformationAttribute.ResultsOf(topology)?.Topology);
    }
}
