using EtcdHa.Core.Cluster.Etcd;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Hands the leadership over before etcd is told to end: it is seen to be done, and no write waits for an election.</summary>
internal static class LeaderMove
{
    /// <summary>Asks the leader to hand over; where a target does not take it within 5 s, another one.</summary>
    /// <param name="without">Members that must not lead, as they are next to be disturbed.</param>
    /// <param name="to">The name of the one that is to lead; null: the most up to date first.</param>
    /// <returns>The ID of the one that took it.</returns>
    /// <exception cref="EtcdClusterException"><c>EtcdLeaderNotMoved</c>.</exception>
    public static async Task<string> RunAsync(
        IEtcdClusterClient health, ClusterView view, IReadOnlyList<EtcdMember> without, string? to, Action<string> verbose,
        CancellationToken cancellationToken)
    {
        EtcdTopology topology = view.Quorum.Topology;
        EtcdQuorumMember? leader = view.Quorum.Members.FirstOrDefault(m => m.IsLeader);
        if (leader is null)
        {
            throw new EtcdClusterException(EtcdError.EtcdLeaderNotMoved, topology, "there is no leader") { Subject = topology };
        }

        EtcdMember speaker = leader.Member ?? Answering(leader.Name, new EtcdEndpoint(new Uri(leader.Health!.Endpoint)));
        IEnumerable<EtcdQuorumMember> targets = view.Quorum.Members
            .Where(m => m is { IsLearner: false, IsLeader: false, Service: EtcdMemberService.Serving, Id: not null })
            .Where(m => (to is null || m.Name == to) && !without.Any(w => w.Name == m.Member?.Name))
            .OrderByDescending(m => m.Health?.RaftAppliedIndex ?? m.Health?.RaftIndex);
        EtcdClusterException? last = null;
        foreach (EtcdQuorumMember target in targets)
        {
            try
            {
                verbose($"{leader.Name} hands its leadership to {target.Name}");
                await health.MoveLeaderAsync(topology, speaker, target.Id!, cancellationToken);
                return target.Id!;
            }
            catch (EtcdClusterException e)
            {
                last = e;
            }
        }

        string none = to is null ? "no other member can lead" : $"{to} is no member that serves and votes";
        throw last ?? new EtcdClusterException(EtcdError.EtcdLeaderNotMoved, leader.Name, none) { Subject = speaker };
    }

    // A leader that the topology does not have is asked where it answered.
    private static EtcdMember Answering(string name, EtcdEndpoint endpoint)
        => new(name, endpoint.Host) { ClientPort = endpoint.ClientUrl.Port };
}
