using System.Globalization;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// The cluster ID and member ID that a member reported, in lower-case hex. Both IDs are null if the member did not respond.
/// </summary>
internal sealed record RunningIds(EtcdMember Member, string? ClusterId, string? MemberId);

/// <summary>
/// Explains why a running cluster's ID differs from the cluster ID that the topology expects. A cluster keeps its ID when members are added
/// or removed, so the cluster ID is a reliable value to compare. Member IDs are not, because the ID of a member that joined an existing
/// cluster cannot be computed from the topology.
/// </summary>
internal static class BootstrapIds
{
    // IsBootstrappedBy computes a cluster ID for every subset of the topology's members, and n members have 2^n subsets. It therefore skips
    // that search if the topology has more members than this limit. etcd recommends at most 7 members.
    private const int MaxBootstrapMembers = 12;

    /// <summary>Explains, for each member, why the cluster ID that the member reports is not the ID that the topology expects.</summary>
    /// <param name="topology">The topology. No IDs are compared if its initial-cluster-token has not been generated yet.</param>
    /// <returns>One explanation per member, in the order of the input. An explanation is empty if the cluster ID matches or cannot be
    /// checked.</returns>
    public static IReadOnlyList<string> Explain(EtcdTopology topology, IReadOnlyList<RunningIds> answers)
    {
        string[] running = [.. answers.Select(a => a.ClusterId).OfType<string>().Distinct(StringComparer.Ordinal)];
        if (!EtcdIds.AreKnown(topology) || running.Length == 0)
        {
            return [.. answers.Select(_ => "")];
        }

        string bootstrapId = EtcdIds.Hex(EtcdIds.ClusterId(topology));
        string? own = running.Contains(bootstrapId) ? bootstrapId : running.FirstOrDefault(id => IsBootstrappedBySubset(topology, id));
        return [.. answers.Select(a =>
            a.ClusterId is null || a.ClusterId == own ? ""
            : own is not null ? LeftoverDataMessage(topology, a, own)
            : running.Length == 1 ? UnexpectedClusterMessage(topology, a, bootstrapId, answers)
            : SplitClusterMessage(a, bootstrapId, answers))];
    }

    /// <summary>
    /// Checks whether a cluster ID identifies the cluster that the topology describes. If the topology records a cluster ID, the two IDs
    /// must be equal. If the topology records none, the method computes the possible IDs as etcd would: from the topology's
    /// initial-cluster-token and each subset of its members.
    /// </summary>
    public static bool IsBootstrappedBy(EtcdTopology topology, ulong clusterId)
    {
        if (topology.ClusterId is not null)
        {
            return EtcdIds.ClusterId(topology) == clusterId;
        }

        ulong[] ids = [.. topology.Members.Select(m => EtcdIds.MemberId(topology, m))];
        return EtcdIds.ClusterId(ids) == clusterId || (ids.Length <= MaxBootstrapMembers && Enumerable.Range(1, (1 << ids.Length) - 1)
            .Any(chosen => EtcdIds.ClusterId(ids.Where((_, i) => (chosen & (1 << i)) != 0)) == clusterId));
    }

    /// <summary>
    /// Adds a warning to the health check result of each member that reports a different cluster ID than the topology expects.
    /// <see cref="Explain(EtcdTopology, IReadOnlyList{RunningIds})"/> builds the warning.
    /// </summary>
    public static IEnumerable<EtcdEndpointHealth> Explain(EtcdTopology topology, IReadOnlyList<EtcdEndpointHealth> rows)
        => Explain(topology, [.. rows.Select(row => new RunningIds(row.Member!, row.ClusterId, row.MemberId))])
            .Zip(rows, (warning, row) => row with { Warning = warning });

    // Builds the warning for the case that all members report the same cluster ID, and the topology expects a different ID. There are two
    // possible causes: the topology has changed since the cluster was bootstrapped, or every host has data from an older cluster.
    private static string UnexpectedClusterMessage(
        EtcdTopology topology, RunningIds answer, string bootstrapId, IReadOnlyList<RunningIds> answers)
    {
        // etcd computes member IDs from the initial-cluster-token. If the topology's token is unique and a member reports the member ID
        // that results from it, this is the topology's cluster, so no warning is needed. The cluster ID is unexpected only because some of
        // the original members have since been removed from the topology.
        if (EtcdIds.AreUnique(topology) && answers.Any(a => a.MemberId == EtcdIds.Hex(EtcdIds.MemberId(topology, a.Member))))
        {
            return "";
        }

        return $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but the topology expects cluster {bootstrapId}. The running "
            + "cluster was bootstrapped with different members, peer URLs or initial-cluster-token than the topology has. This is normal "
            + "if members were removed or moved after the bootstrap. If no member was removed or moved, the data directory "
            + $"{topology.DataDirectory} contains the data of an older cluster.";
    }

    private static string LeftoverDataMessage(EtcdTopology topology, RunningIds answer, string own) =>
        $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but the other members run in the topology's cluster {own}. etcd logs "
        + $"\"cluster ID mismatch\". The member's data directory {topology.DataDirectory} is left over from another cluster. Unless you "
        + "need that data, stop the member, move the directory aside and start the member again.";

    // Builds the warning for the case that the members report different cluster IDs, and the topology expects none of these IDs. EtcdHa
    // cannot determine which cluster has the correct data, so the warning asks the operator to find out.
    private static string SplitClusterMessage(RunningIds answer, string bootstrapId, IReadOnlyList<RunningIds> answers)
    {
        IEnumerable<RunningIds> others = answers.Where(a => a.ClusterId is not null && a.ClusterId != answer.ClusterId);
        string where = string.Join(", ", others.Select(a => $"{a.Member.Name} runs in {a.ClusterId}"));
        return $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but {where}. The topology expects cluster {bootstrapId}. "
            + "etcd logs \"cluster ID mismatch\". At least one data directory is left over from another cluster. Before you move any "
            + "data directory, find out which cluster has the data that you need.";
    }

    private static bool IsBootstrappedBySubset(EtcdTopology topology, string clusterId)
        => ulong.TryParse(clusterId, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong id) && IsBootstrappedBy(topology, id);
}
