using System.Globalization;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>The IDs that a member reported, in lower-case hex. They are null if the member did not respond.</summary>
internal sealed record RunningIds(EtcdMember Member, string? ClusterId, string? MemberId);

/// <summary>
/// Explains why a running cluster's ID differs from the ID that the topology expects. Only cluster IDs are compared: a cluster keeps its
/// bootstrap ID when members are added or removed, but the IDs of added members cannot be computed.
/// </summary>
internal static class BootstrapIds
{
    // The search tries 2^n subsets of n members, so n is limited. etcd recommends at most 7 members.
    private const int MaxBootstrapMembers = 12;

    /// <summary>
    /// Explains for each member why its cluster ID does not match the topology. The text is empty if the ID matches or cannot be checked.
    /// </summary>
    /// <param name="topology">The topology. Nothing is compared if its token has not been generated yet.</param>
    /// <returns>One text per answer, in the same order.</returns>
    public static IReadOnlyList<string> Explain(EtcdTopology topology, IReadOnlyList<RunningIds> answers)
    {
        string[] running = [.. answers.Select(a => a.ClusterId).OfType<string>().Distinct(StringComparer.Ordinal)];
        if (!EtcdIds.AreKnown(topology) || running.Length == 0)
        {
            return [.. answers.Select(_ => "")];
        }

        string founded = EtcdIds.Hex(EtcdIds.ClusterId(topology));
        string? own = running.Contains(founded) ? founded : running.FirstOrDefault(id => IsBootstrappedBySubset(topology, id));
        return [.. answers.Select(a =>
            a.ClusterId is null || a.ClusterId == own ? ""
            : own is not null ? LeftoverDataMessage(topology, a, own)
            : running.Length == 1 ? UnexpectedClusterMessage(topology, a, founded, answers)
            : SplitClusterMessage(a, founded, answers))];
    }

    /// <summary>
    /// Checks whether a cluster ID belongs to the topology. If the topology records a cluster ID, the IDs must be equal. Otherwise, some or
    /// all of the topology's members must have bootstrapped the cluster with the topology's token.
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
    /// Returns the health check rows with the results of <see cref="Explain(EtcdTopology, IReadOnlyList{RunningIds})"/> as their warnings.
    /// </summary>
    public static IEnumerable<EtcdEndpointHealth> Explain(EtcdTopology topology, IReadOnlyList<EtcdEndpointHealth> rows)
        => Explain(topology, [.. rows.Select(row => new RunningIds(row.Member!, row.ClusterId, row.MemberId))])
            .Zip(rows, (warning, row) => row with { Warning = warning });

    // All members report the same unexpected cluster ID. Either the topology has changed, or every host has data from an older cluster.
    private static string UnexpectedClusterMessage(EtcdTopology topology, RunningIds answer, string founded, IReadOnlyList<RunningIds> answers)
    {
        // With a unique token, a matching member ID shows that this topology bootstrapped the cluster, and members were removed later.
        if (EtcdIds.AreUnique(topology) && answers.Any(a => a.MemberId == EtcdIds.Hex(EtcdIds.MemberId(topology, a.Member))))
        {
            return "";
        }

        return $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but the topology expects cluster {founded}. The cluster was "
            + "bootstrapped with different members, peer URLs or initial-cluster-token. This is normal if members were removed or moved "
            + $"later. Otherwise, {topology.DataDirectory} contains the data of an older cluster.";
    }

    private static string LeftoverDataMessage(EtcdTopology topology, RunningIds answer, string own) =>
        $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but the other members run in the topology's cluster {own}. etcd logs "
        + $"\"cluster ID mismatch\". The member's {topology.DataDirectory} is left over from another cluster. Unless you need that data, "
        + "stop the member, move the directory aside and start the member again.";

    // The members report several cluster IDs, and none matches the topology, so the correct cluster cannot be identified.
    private static string SplitClusterMessage(RunningIds answer, string founded, IReadOnlyList<RunningIds> answers)
    {
        IEnumerable<RunningIds> others = answers.Where(a => a.ClusterId is not null && a.ClusterId != answer.ClusterId);
        string where = string.Join(", ", others.Select(a => $"{a.Member.Name} runs in {a.ClusterId}"));
        return $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but {where}, and the topology expects cluster {founded}. etcd "
            + "logs \"cluster ID mismatch\". At least one data directory is left over from another cluster. Find out which cluster has "
            + "the data that you need before you move any data directory.";
    }

    private static bool IsBootstrappedBySubset(EtcdTopology topology, string clusterId)
        => ulong.TryParse(clusterId, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong id) && IsBootstrappedBy(topology, id);
}
