using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Transfers the leadership before the leader is stopped, so that writes do not have to wait for an election.</summary>
internal static class LeaderMove
{
    /// <summary>If the chosen member does not become leader within 5 s, the next eligible member is tried.</summary>
    /// <param name="without">The members that must not become leader, because they are about to be stopped or restarted.</param>
    /// <param name="to">The name of the new leader; null to try the most up-to-date member first.</param>
    /// <returns>The ID of the new leader.</returns>
    /// <exception cref="EtcdClusterException"><c>LeaderTransferFailed</c>.</exception>
    public static async Task<string> RunAsync(
        IEtcdClusterClient health, ClusterView view, IReadOnlyList<EtcdMember> without, string? to, Action<string> verbose,
        CancellationToken cancellationToken)
    {
        EtcdTopology topology = view.Quorum.Topology;
        EtcdQuorumMember? leader = view.Quorum.Members.FirstOrDefault(m => m.IsLeader);
        if (leader is null)
        {
            string why = view.StatusRefusal ?? "no member reports a leader";
            throw new EtcdClusterException(EtcdError.LeaderTransferFailed, topology, why) { Subject = topology };
        }

        EtcdMember leaderMember = leader.Member ?? MemberAt(leader.Name, new EtcdEndpoint(new Uri(leader.Health!.Endpoint)));
        IEnumerable<EtcdQuorumMember> targets = view.Quorum.Members
            .Where(m => m is { IsLearner: false, IsLeader: false, ServingState: EtcdServingState.Serving, Id: not null })
            .Where(m => (to is null || m.Name == to) && !without.Any(w => w.Name == m.Member?.Name))
            .OrderByDescending(m => m.Health?.RaftAppliedIndex ?? m.Health?.RaftIndex);
        EtcdClusterException? last = null;
        foreach (EtcdQuorumMember target in targets)
        {
            try
            {
                verbose($"Transferring leadership from {leader.Name} to {target.Name}");
                await health.MoveLeaderAsync(topology, leaderMember, target.Id!, cancellationToken);
                return target.Id!;
            }
            catch (EtcdClusterException e)
            {
                last = e;
            }
        }

        string none = to is null ? "no other member can become leader" : $"{to} is not a healthy voter";
        throw last ?? new EtcdClusterException(EtcdError.LeaderTransferFailed, leader.Name, none) { Subject = leaderMember };
    }

    // For a leader that is not in the topology.
    private static EtcdMember MemberAt(string name, EtcdEndpoint endpoint)
        => new(name, endpoint.Host) { ClientPort = endpoint.ClientUrl.Port };
}
