using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Finds the states that only an operator can end, while a health check waits. <see cref="StartWatch"/> finds the faults that keep an
/// installed member from starting.
/// </summary>
internal sealed class WaitObstacles(EtcdTopology topology, ClusterHosts hosts, TimeProvider clock)
{
    // One sighting is not enough, because another command may just be restarting the member.
    private static readonly TimeSpan Persistence = TimeSpan.FromSeconds(3);

    private Dictionary<EtcdMember, (string Reason, long Since)> _seen = [];
    private EtcdMember[]? _absent;

    /// <summary>The members, selected or not, whose hosts have neither a manifest nor a running etcd.</summary>
    public EtcdMember[] Absent => [.. (_absent ?? []).Where(member => ReasonOf(member) is not null)];

    /// <summary>Returns why waiting for a member cannot help; null if it can.</summary>
    public string? ReasonOf(EtcdMember member)
    {
        if (!_seen.TryGetValue(member, out (string Reason, long Since) seen))
        {
            return null;
        }

        bool wasNeverInstalled = topology.ClusterId is null && _absent?.Contains(member) == true;
        return wasNeverInstalled || clock.GetElapsedTime(seen.Since) >= Persistence ? seen.Reason : null;
    }

    public async Task ObserveAsync(IReadOnlyList<EtcdEndpointHealth> rows, CancellationToken cancellationToken)
    {
        Dictionary<EtcdMember, string> reasons = [];
        foreach (EtcdEndpointHealth row in rows.Where(row => !row.Healthy))
        {
            if (ReasonIn(row, rows) is { } reason)
            {
                reasons[row.Member!] = reason;
            }
        }

        // A service has no manifest. Only hosts that have answered are queried again, because a host may block repeated failed logins.
        bool isUnexplained = rows.Any(row => !row.Healthy && row.LeaderId is null && !reasons.ContainsKey(row.Member!));
        if (isUnexplained && topology.ManagedBy != EtcdManager.Systemd)
        {
            IEnumerable<EtcdMember> answering = rows.Where(row => row.MemberId is not null).Select(row => row.Member!);
            _absent = await FirstQuorum.AbsentAsync(
                topology, hosts, [.. (_absent ?? topology.Members).Except(answering)], cancellationToken);
            foreach (EtcdMember member in _absent)
            {
                reasons[member] = "etcd is stopped or not installed, so the kubelet has no manifest for it";
            }
        }

        _seen = reasons.ToDictionary(found => found.Key, found => (found.Value, SinceOf(found.Key)));

        long SinceOf(EtcdMember member) => _seen.TryGetValue(member, out (string, long Since) seen) ? seen.Since : clock.GetTimestamp();
    }

    private static string? ReasonIn(EtcdEndpointHealth row, IReadOnlyList<EtcdEndpointHealth> rows)
    {
        if (row.Alarms.Count > 0 || row.IsClientRefused || row.IsServerRejected)
        {
            return row.Error;
        }

        string? running = rows.FirstOrDefault(other => other.HasQuorum == true)?.ClusterId;
        bool isInOtherCluster = row.ClusterId is not null && running is not null && row.ClusterId != running;
        return isInOtherCluster ? $"it has the cluster ID {row.ClusterId}, but the quorum has {running}" : null;
    }
}
