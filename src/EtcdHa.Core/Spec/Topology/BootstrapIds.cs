using System.Globalization;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>
/// The cluster ID and member ID that a member reported, in lower-case hex. Both IDs are null if the member did not respond.
/// </summary>
internal sealed record RunningIds(EtcdMember Member, string? ClusterId, string? MemberId);

/// <summary>
/// Explains why a running cluster's ID differs from the cluster ID that the topology expects. Only cluster IDs are compared, because a
/// cluster keeps its ID when members are added or removed. Member IDs are not compared, because the topology cannot predict the ID of a
/// member that joined after the cluster was bootstrapped.
/// </summary>
internal static class BootstrapIds
{
    // The maximum number of members for which IsBootstrappedBy searches for the members that originally bootstrapped the cluster. The
    // search tries all 2^n subsets of the topology's n members, so it needs a limit. etcd recommends at most 7 members.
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
    /// Checks whether the given cluster ID is the ID of the topology's cluster. If the topology records a cluster ID, the two IDs are
    /// compared. Otherwise, the given ID must be one that etcd would compute from the topology's initial-cluster-token and some or all of
    /// the topology's members.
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
    /// Returns the endpoint health results, with a warning on each member whose cluster ID does not match the topology. See
    /// <see cref="Explain(EtcdTopology, IReadOnlyList{RunningIds})"/>.
    /// </summary>
    public static IEnumerable<EtcdEndpointHealth> Explain(EtcdTopology topology, IReadOnlyList<EtcdEndpointHealth> rows)
        => Explain(topology, [.. rows.Select(row => new RunningIds(row.Member!, row.ClusterId, row.MemberId))])
            .Zip(rows, (warning, row) => row with { Warning = warning });

    // Builds the warning for the case that all members report the same cluster ID, and the topology expects a different ID. There are two
    // possible causes: the topology has changed since the cluster was bootstrapped, or every host has data from an older cluster.
    private static string UnexpectedClusterMessage(
        EtcdTopology topology, RunningIds answer, string bootstrapId, IReadOnlyList<RunningIds> answers)
    {
        // Skip the warning about an unexpected cluster ID if any member has the member ID that etcd computes from the topology's unique
        // initial-cluster-token. Such a member ID proves that this is the right cluster. The cluster ID then differs from the expected ID
        // only because some of the original members have since been removed from the topology.
        if (EtcdIds.AreUnique(topology) && answers.Any(a => a.MemberId == EtcdIds.Hex(EtcdIds.MemberId(topology, a.Member))))
        {
            return "";
        }

        return $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but the topology expects cluster {bootstrapId}. The cluster was "
            + "bootstrapped with different members, peer URLs or initial-cluster-token. This is normal if members were removed or moved "
            + $"later. Otherwise, the data directory {topology.DataDirectory} contains the data of an older cluster.";
    }

    private static string LeftoverDataMessage(EtcdTopology topology, RunningIds answer, string own) =>
        $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but the other members run in the topology's cluster {own}. etcd logs "
        + $"\"cluster ID mismatch\". The member's data directory {topology.DataDirectory} is left over from another cluster. Unless you "
        + "need that data, stop the member, move the directory aside and start the member again.";

    // Builds the warning for members that report different cluster IDs, none of which matches the topology. EtcdHa cannot know which of
    // these clusters is the correct one, so the warning asks the operator to find out.
    private static string SplitClusterMessage(RunningIds answer, string bootstrapId, IReadOnlyList<RunningIds> answers)
    {
        IEnumerable<RunningIds> others = answers.Where(a => a.ClusterId is not null && a.ClusterId != answer.ClusterId);
        string where = string.Join(", ", others.Select(a => $"{a.Member.Name} runs in {a.ClusterId}"));
        return $"{answer.Member.Name} runs in cluster {answer.ClusterId}, but {where}, and the topology expects cluster {bootstrapId}. "
            + "etcd logs \"cluster ID mismatch\". At least one data directory is left over from another cluster. Find out which cluster "
            + "has the data that you need before you move any data directory.";
    }

    private static bool IsBootstrappedBySubset(EtcdTopology topology, string clusterId)
        => ulong.TryParse(clusterId, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong id) && IsBootstrappedBy(topology, id);
}
