using System.Globalization;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// The cluster ID and member ID that a member reported, in lower-case hex. Both IDs are null if the member did not respond.
/// </summary>
internal sealed record RunningIds(EtcdMember Member, string? ClusterId, string? MemberId);

/// <summary>
/// Explains why a running cluster's ID differs from the one that the topology expects. A cluster keeps its ID when members are added or
/// removed. Member IDs are not reliable, because the ID of a member that joined later cannot be computed.
/// </summary>
internal static class BootstrapIds
{
    // Limits the search in IsBootstrappedBy, which tries all 2^n subsets of the members. etcd recommends at most 7 members.
    private const int MaxBootstrapMembers = 12;

    /// <summary>
    /// Returns one explanation per answer, in order. It is empty if the cluster ID matches or cannot be checked, as when the topology's
    /// token has not been generated yet.
    /// </summary>
    public static IReadOnlyList<string> Explain(EtcdTopology topology, IReadOnlyList<RunningIds> answers)
    {
        string[] running = [.. answers.Select(a => a.ClusterId).OfType<string>().Distinct(StringComparer.Ordinal)];
        if (!EtcdIds.AreKnown(topology) || running.Length == 0)
        {
            return [.. answers.Select(_ => "")];
        }

        string bootstrapId = EtcdIds.Hex(EtcdIds.ClusterId(topology));
        string? own = running.Contains(bootstrapId) ? bootstrapId : running.FirstOrDefault(id => IsBootstrappedBySubset(topology, id));
        return [.. answers.Select(WarningFor)];

        string WarningFor(RunningIds answer)
        {
            if (answer.ClusterId is null || answer.ClusterId == own)
            {
                return "";
            }

            if (own is not null)
            {
                return LeftoverDataMessage(topology, answer, own);
            }

            return running.Length == 1
                ? UnexpectedClusterMessage(topology, answer, bootstrapId, answers)
                : SplitClusterMessage(answer, bootstrapId, answers);
        }
    }

    /// <summary>
    /// Checks whether a cluster ID belongs to the topology. If the topology records none, the possible IDs are computed from its token and
    /// each subset of its members.
    /// </summary>
    public static bool IsBootstrappedBy(EtcdTopology topology, ulong clusterId)
    {
        if (topology.ClusterId is not null)
        {
            return EtcdIds.ClusterId(topology) == clusterId;
        }

        ulong[] ids = [.. topology.Members.Select(m => EtcdIds.MemberId(topology, m))];
        if (EtcdIds.ClusterId(ids) == clusterId)
        {
            return true;
        }

        if (ids.Length > MaxBootstrapMembers)
        {
            return false;
        }

        // Bit i of a subset selects member i.
        IEnumerable<int> subsets = Enumerable.Range(1, (1 << ids.Length) - 1);
        return subsets.Any(subset => EtcdIds.ClusterId(ids.Where((_, i) => (subset & (1 << i)) != 0)) == clusterId);
    }

    /// <summary>Like <see cref="IsBootstrappedBy"/>, for an ID in hexadecimal.</summary>
    public static bool IsBootstrappedBySubset(EtcdTopology topology, string clusterId)
        => ulong.TryParse(clusterId, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong id) && IsBootstrappedBy(topology, id);

    /// <summary>Adds the explanation as a warning to each health result.</summary>
    public static IEnumerable<EtcdEndpointHealth> Explain(EtcdTopology topology, IReadOnlyList<EtcdEndpointHealth> rows)
        => Explain(topology, [.. rows.Select(row => new RunningIds(row.Member!, row.ClusterId, row.MemberId))])
            .Zip(rows, (warning, row) => row with { Warning = warning });

    // All members report the same unexpected ID. Either the topology changed after the bootstrap, or every host has an older cluster's
    // data.
    private static string UnexpectedClusterMessage(
        EtcdTopology topology, RunningIds answer, string bootstrapId, IReadOnlyList<RunningIds> answers)
    {
        // If the token is unique and a member has the ID that results from it, this is the topology's cluster. The cluster ID differs only
        // because some of the original members were removed.
        if (EtcdIds.AreUnique(topology) && answers.Any(a => a.MemberId == EtcdIds.Hex(EtcdIds.MemberId(topology, a.Member))))
        {
            return "";
        }

        return $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but the topology expects cluster {bootstrapId}. The running "
            + "cluster was bootstrapped with different members, peer URLs or initial-cluster-token than the topology has. This is normal "
            + "if members were removed or moved after the bootstrap. If no member was removed or moved, the data directory "
            + $"{topology.DataDir} contains the data of an older cluster.";
    }

    private static string LeftoverDataMessage(EtcdTopology topology, RunningIds answer, string own) =>
        $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but the other members run in the topology's cluster {own}. etcd logs "
        + $"\"cluster ID mismatch\". The member's data directory {topology.DataDir} is left over from another cluster. Unless you "
        + "need that data, stop the member, move the directory aside and start the member again.";

    // The members report different IDs, and none is expected. Only the operator can decide which cluster has the correct data.
    private static string SplitClusterMessage(RunningIds answer, string bootstrapId, IReadOnlyList<RunningIds> answers)
    {
        IEnumerable<RunningIds> others = answers.Where(a => a.ClusterId is not null && a.ClusterId != answer.ClusterId);
        string where = string.Join(", ", others.Select(a => $"{a.Member.Name} runs in {a.ClusterId}"));
        return $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but {where}. The topology expects cluster {bootstrapId}. "
            + "etcd logs \"cluster ID mismatch\". At least one data directory is left over from another cluster. Before you move any "
            + "data directory, find out which cluster has the data that you need.";
    }
}
