using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using EtcdHa.Completion;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>
/// The clusters that have failed one Test-EtcdHost. A later cmdlet finds them in any topology while that pipeline runs, and afterwards in
/// the topology object of the results. Create and dispose an instance on the pipeline thread.
/// </summary>
internal sealed class FailedHostTests : IDisposable
{
    private static readonly ConditionalWeakTable<EtcdTopology, string> Members = [];
    private static readonly ThreadLocal<List<FailedHostTests>> Running = new(() => []);

    private readonly List<FailedHostTests> _running = Running.Value!;
    private readonly ConcurrentQueue<EtcdTopology> _clusters = [];

    public FailedHostTests() => _running.Add(this);

    /// <summary>Returns the names of the members that have failed; null if there are none. Call it on the pipeline thread.</summary>
    public static string? Of(EtcdTopology? topology)
    {
        if (topology is null)
        {
            return null;
        }

        EtcdTopology?[] candidates =
        [
            topology, TopologyTransformationAttribute.ResultsOf(topology)?.Topology,
            .. Running.Value!.SelectMany(test => test._clusters).Where(tested => TopologyComparison.IsSameCluster(tested, topology)),
        ];
        return candidates.OfType<EtcdTopology>().Select(one => Members.TryGetValue(one, out string? failed) ? failed : null)
            .FirstOrDefault(failed => failed is not null);
    }

    /// <summary>Returns a copy of the topology for the results.</summary>
    public EtcdTopology Mark(EtcdTopology topology, IEnumerable<EtcdHostCheck> checks)
    {
        EtcdTopology copy = topology with { };
        if (string.Join(", ", checks.Where(check => !check.Passed).Select(check => check.Member.Name).Distinct()) is [_, ..] failed)
        {
            Members.Add(copy, failed);
            _clusters.Enqueue(copy);
        }

        return copy;
    }

    public void Dispose() => _running.Remove(this);
}
