using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Observes the state of a running cluster and returns it as a <see cref="ClusterView"/>. The observer queries all members, and inspects
/// their hosts where needed. It also tracks how long the cluster's state has been unchanged.
/// </summary>
/// <param name="hosts">The SSH sessions to the hosts. If null, no host is inspected, and the state of an unresponsive member stays
/// unknown.</param>
internal sealed class ClusterObserver(EtcdTopology topology, IEtcdClusterClient health, ClusterHosts? hosts, TimeProvider clock)
{
    // The maximum number of members that is accepted in a member list from etcd. A longer or empty list is treated as invalid.
    private const int MaxMembers = 64;

    private static readonly TimeSpan PromptResponseTime = TimeSpan.FromSeconds(1);

    // A login that takes longer continues in the background, and the next observation uses that connection.
    private static readonly TimeSpan HostTime = EtcdHealthClient.DefaultCommandTimeout;

    private (ClusterView View, long At)? _last;

    /// <summary>Forgets the last observed cluster state. This restarts the measurement of how long the cluster has been stable.</summary>
    public void Reset() => _last = null;

    /// <summary>
    /// Records that EtcdHa has asked etcd to transfer the leadership to the given member. The transfer starts a new Raft term. Without this
    /// record, the quorum guard would mistake the new term for a sign that the cluster is unstable.
    /// </summary>
    public void LeaderWasMoved(string toId) => _last = _last is { } last ? (last.View with { SuccessorId = toId }, last.At) : null;

    /// <summary>Queries all members and returns the current state of the cluster.</summary>
    /// <param name="disrupted">The members that are about to be stopped or restarted. Their hosts are always inspected. The other hosts are
    /// inspected only if a member does not respond promptly.</param>
    public async Task<ClusterView> ObserveAsync(IReadOnlyList<EtcdMember> disrupted, CancellationToken cancellationToken)
    {
        long at = clock.GetTimestamp();
        var seen = new ConcurrentDictionary<string, HostEtcd>(StringComparer.Ordinal);
        Task early = ObserveHostAsync(disrupted, seen, cancellationToken);
        Task<IReadOnlyList<EtcdEndpointHealth>> healthCheck = health.CheckAsync(topology, cancellationToken);
        IEnumerable<EtcdMember> others = topology.Members.Except(disrupted);
        if (await Task.WhenAny(healthCheck, Task.Delay(PromptResponseTime, clock, cancellationToken)) == healthCheck)
        {
            IReadOnlyList<EtcdEndpointHealth> answers = await healthCheck;
            others = others.Where(m => answers.First(r => r.Member == m).MemberId is null);
        }

        await Task.WhenAll(early, ObserveHostAsync(others, seen, cancellationToken));
        ClusterView view = await ViewOfAsync(await healthCheck, seen, cancellationToken);
        view = view.After(_last?.View, _last is { } last ? clock.GetElapsedTime(last.At, at) : default);
        _last = (view, at);
        return view;
    }

    /// <summary>Finds the cluster ID and reads the member list. No other code does this for a topology.</summary>
    /// <param name="rows">The health check of each member of the topology.</param>
    /// <param name="seen">The hosts that were inspected, by member name.</param>
    public async Task<ClusterView> ViewOfAsync(
        IReadOnlyList<EtcdEndpointHealth> rows, IReadOnlyDictionary<string, HostEtcd> seen, CancellationToken cancellationToken)
    {
        // Determine the cluster ID. If the members report different IDs, prefer the topology's ID, and then the ID that is most common
        // among the members that have a quorum.
        string? clusterId = rows.Where(r => r.HasQuorum == true).GroupBy(r => r.ClusterId)
            .MaxBy(g => (g.Key == topology.ClusterId, g.Count()))?.Key;
        EtcdEndpointHealth? endpoint = rows.Where(r => r.HasQuorum == true && r.ClusterId == clusterId).MaxBy(r => r.IsLeader == true);
        IReadOnlyList<EtcdClusterMember>? list =
            endpoint is null ? null : await health.MembersAsync(topology, endpoint.Member!, cancellationToken);
        list = list is { Count: > 0 and <= MaxMembers } ? list : null;
        EtcdQuorumMember[] members = list is null
            ? [.. topology.Members.Select(m => WithoutList(m, rows.First(r => r.Member == m), seen, clusterId))]
            : await Task.WhenAll(list.Select(entry => OfListAsync(entry, rows, seen, clusterId, cancellationToken)));
        EtcdMember[] order = [.. topology.Members];
        // Sort the entries of etcd's member list in the order of the topology. If two entries match the same topology member, put the
        // healthy entry first, because later code uses the first matching entry.
        members =
        [
            .. members.OrderBy(m => m.Member is null ? order.Length : Array.IndexOf(order, m.Member))
                .ThenBy(m => m.ServingState != EtcdServingState.Serving),
        ];
        EtcdEndpointHealth[] serving =
            [.. members.Where(m => m.ServingState == EtcdServingState.Serving).Select(m => m.Health).OfType<EtcdEndpointHealth>()];
        (string?, ulong?)[] leaders = [.. serving.Where(r => r.MemberId is not null).Select(r => (r.LeaderId, r.RaftTerm)).Distinct()];
        return new()
        {
            Quorum = new()
            {
                Topology = topology,
                ClusterId = clusterId,
                Members = members,
                IsMemberListKnown = list is not null,
                Problems = [.. Problems(members, list is not null, leaders)],
            },
            Hosts = seen,
            Answers = rows,
            Leader = leaders is [({ } id, { } term)] ? (id, term) : null,
            IsCorrupt = serving.Any(r => r.Alarms.Contains("CORRUPT")),
        };
    }

    private static IEnumerable<string> Problems(
        IReadOnlyList<EtcdQuorumMember> members, bool isListKnown, (string?, ulong?)[] leaders) =>
    [
        .. isListKnown ? [] : (string[])["no member returned the member list; the topology's members are shown instead"],
        .. members.Where(m => !ClusterView.IsHealthy(m)).Select(m => $"{m.DisplayName}: {m.Reason}"),
        .. members.Where(m => m.Member is null).Select(m => $"{m.Name} is a cluster member but is not in the topology"),
        .. leaders.Length < 2 ? [] : (string[])["the members do not agree on the leader and the Raft term"],
        .. members.SelectMany(m => m.Health?.Alarms ?? []).Distinct().Select(alarm => $"alarm {alarm}"),
    ];

    // Finds the topology member that corresponds to an entry of etcd's member list. The method tries to match, in this order: the peer URL,
    // the member name, the member ID that each endpoint reports, and the --name flag of etcd on each host. Two endpoints that report the
    // same member ID are treated as one member.
    private async Task<EtcdQuorumMember> OfListAsync(
        EtcdClusterMember entry, IReadOnlyList<EtcdEndpointHealth> rows, IReadOnlyDictionary<string, HostEtcd> seen, string? clusterId,
        CancellationToken cancellationToken)
    {
        EtcdMember? named = topology.Members.FirstOrDefault(m => entry.PeerUrls.Contains(m.PeerUrl(topology)))
            ?? topology.Members.FirstOrDefault(m => m.Name == entry.Name);
        EtcdEndpointHealth? own = rows.Where(r => r.MemberId == entry.Id && r.ClusterId == clusterId).MaxBy(r => r.Member == named);
        EtcdMember? member = named ?? own?.Member
            ?? topology.Members.FirstOrDefault(m => seen.GetValueOrDefault(m.Name)?.Settings?["name"] == entry.Name);
        EtcdEndpointHealth? row = own ?? rows.FirstOrDefault(r => r.Member == member && r.MemberId is null);

        // If the member did not respond at the client URL from the topology, try the client URL from etcd's member list. The two URLs
        // differ while a member's address is being changed: the member keeps its old URL until it restarts.
        if (row?.MemberId is null && entry.ClientUrls.Count > 0
            && (row is null || !entry.ClientUrls.Contains(row.Member!.ClientUrl(topology))))
        {
            EtcdEndpointHealth listed = await health.CheckAsync(topology, entry, cancellationToken);
            listed = listed.MemberId is { } id && id != entry.Id && listed.ClusterId == clusterId ? WrongMemberResult(listed) : listed;
            row = row is null || listed.MemberId is not null ? listed : row;
        }

        return Of(member, entry, row ?? NeverStartedResult(entry), member is null ? null : seen.GetValueOrDefault(member.Name), clusterId);
    }

    // Returns an unhealthy result for a member whose health check was answered by a different member. This can happen if several members
    // advertise the same URL, such as the URL of a load balancer.
    private static EtcdEndpointHealth WrongMemberResult(EtcdEndpointHealth row) => new()
    {
        Endpoint = row.Endpoint,
        Healthy = false,
        Took = row.Took,
        Error = $"a different etcd member (ID {row.MemberId}) responds at this member's URL",
    };

    private static EtcdEndpointHealth NeverStartedResult(EtcdClusterMember entry) => new()
    {
        Endpoint = string.Join(',', entry.PeerUrls),
        Healthy = false,
        HasQuorum = false,
        MemberId = entry.Id,
        Took = default,
        Error = "the member was added but has never started",
    };

    // A host that another cluster has reused does not answer, because it has another CA. Its data shows that it cannot be part of a
    // quorum. If no host has data of the topology's cluster, the topology may be outdated instead, and the state remains unknown.
    private EtcdQuorumMember WithoutList(
        EtcdMember member, EtcdEndpointHealth row, IReadOnlyDictionary<string, HostEtcd> seen, string? clusterId)
    {
        HostEtcd? host = seen.GetValueOrDefault(member.Name);
        EtcdQuorumMember found = Of(member, null, row, host, clusterId);
        bool isForeign = hosts?.IsForeign(member) == true || (IdOf(host) is { } id && id != topology.ClusterId);
        return found.ServingState == EtcdServingState.Unknown && isForeign
            && seen.Values.Select(IdOf).OfType<string>().Contains(topology.ClusterId)
                ? found with { ServingState = EtcdServingState.NotServing }
                : found;

        static string? IdOf(HostEtcd? host) => host?.DataIds is { } data ? EtcdIds.Hex(data.ClusterId) : null;
    }

    private EtcdQuorumMember Of(
        EtcdMember? member, EtcdClusterMember? entry, EtcdEndpointHealth row, HostEtcd? host, string? clusterId)
    {
        string stopped = $"stopped by {(topology.ManagedBy == EtcdManager.EtcdHa ? "Stop-EtcdMember" : "Move-EtcdCluster")}";
        (EtcdServingState service, string reason) = clusterId is not null && row.ClusterId is { } other && other != clusterId
                ? (EtcdServingState.NotServing, $"the member belongs to another cluster (cluster ID {other})")
            : row.HasQuorum == true ? (EtcdServingState.Serving, "")
            : row.HasQuorum == false ? (EtcdServingState.NotServing, row.Healthy ? $"the member is a {row.Role}" : row.Error)
            : host is { Own.Count: 0 }
                ? (EtcdServingState.NotServing, host.Stopped is null ? "etcd is not running on the host" : stopped)
            : (EtcdServingState.Unknown, row.Error);
        return new EtcdQuorumMember
        {
            Name = entry switch { null => member!.Name, { Name.Length: 0 } => entry.Id, _ => entry.Name },
            Id = entry?.Id ?? row.MemberId,
            Member = member,
            PeerUrls = entry?.PeerUrls ?? [],
            LacksClientUrl = entry is { ClientUrls.Count: 0 },
            IsLearner = entry?.IsLearner ?? row.IsLearner ?? false,
            IsLeader = row.IsLeader == true && service == EtcdServingState.Serving,
            ServingState = service,
            Reason = reason,
            Health = row,
        };
    }

    // Inspects etcd on the hosts of the given members. A host that cannot be inspected gets no result, and the quorum guard treats such a
    // host as unsafe.
    private Task ObserveHostAsync(
        IEnumerable<EtcdMember> members, ConcurrentDictionary<string, HostEtcd> seen, CancellationToken cancellationToken)
        => hosts is null ? Task.CompletedTask : Task.WhenAll(members.Select(async member =>
        {
            if (await hosts.TryQueryAsync(member, HostEtcd.Query(topology, member), HostTime, cancellationToken) is { } host)
            {
                seen[member.Name] = host;
            }
        }));
}
