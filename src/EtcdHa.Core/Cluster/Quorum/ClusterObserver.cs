using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Queries all members, and their hosts where needed, into a <see cref="ClusterView"/>. It also tracks how long the state has been
/// unchanged.
/// </summary>
/// <param name="hosts">The SSH sessions to the hosts. If null, no host is inspected, and the state of an unresponsive member stays
/// unknown.</param>
internal sealed class ClusterObserver(EtcdTopology topology, IEtcdClusterClient health, ClusterHosts? hosts, TimeProvider clock)
{
    // A longer or empty member list is treated as invalid.
    private const int MaxMembers = 64;

    private static readonly TimeSpan PromptResponseTime = TimeSpan.FromSeconds(1);

    // A login that takes longer continues in the background, and the next observation uses that connection.
    private static readonly TimeSpan HostTimeout = EtcdHealthClient.DefaultCommandTimeout;

    // The quorum rule checks the hosts of the disrupted members, so a slow one must not be left out.
    private static readonly TimeSpan DisruptedHostTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private (ClusterView View, long At)? _last;

    /// <summary>Restarts the measurement of how long the cluster has been stable.</summary>
    public void Reset() => _last = null;

    /// <summary>Records a requested leadership transfer, so that its new Raft term does not count as instability.</summary>
    public void LeaderWasMoved(string toId)
    {
        if (_last is { } last)
        {
            _last = (last.View with { SuccessorId = toId }, last.At);
        }
    }

    /// <param name="disrupted">The members that are about to be stopped or restarted. Their hosts are always inspected. The other hosts are
    /// inspected only if a member does not respond promptly, or has no leader.</param>
    public async Task<ClusterView> ObserveAsync(IReadOnlyList<EtcdMember> disrupted, CancellationToken cancellationToken)
    {
        long at = clock.GetTimestamp();
        var seen = new ConcurrentDictionary<string, HostEtcd>(StringComparer.Ordinal);
        Task early = ObserveHostAsync(disrupted, DisruptedHostTimeout, seen, cancellationToken);
        Task<IReadOnlyList<EtcdEndpointHealth>> healthCheck = health.CheckAsync(topology, cancellationToken);
        IEnumerable<EtcdMember> others = topology.Members.Except(disrupted);
        if (await Task.WhenAny(healthCheck, Task.Delay(PromptResponseTime, clock, cancellationToken)) == healthCheck)
        {
            IReadOnlyList<EtcdEndpointHealth> answers = await healthCheck;
            others = others.Where(m => answers.First(r => r.Member == m) is { MemberId: null } or { LeaderId: null });
        }

        await Task.WhenAll(early, ObserveHostAsync(others, HostTimeout, seen, cancellationToken));
        ClusterView view = await ViewOfAsync(await healthCheck, seen, cancellationToken);
        view = view.After(_last?.View, _last is { } last ? clock.GetElapsedTime(last.At, at) : default);
        _last = (view, at);
        return view;
    }

    /// <summary>
    /// Queries every member, and inspects the hosts of <paramref name="hostsOf"/>. If the cluster <see cref="ClusterView.IsTooSlow"/>,
    /// retries for 30 s. For callers that observe only once.
    /// </summary>
    public Task<ClusterView> ObservePatientlyAsync(IReadOnlyList<EtcdMember> hostsOf, CancellationToken cancellationToken)
        => new Poll(clock, Patience, PromptResponseTime).UntilAsync(
            () => ObserveAsync(hostsOf, cancellationToken), view => !view.IsTooSlow, cancellationToken);

    /// <summary>Finds the cluster ID and reads the member list. No other code does this for a topology.</summary>
    /// <param name="rows">The health check of each member of the topology.</param>
    /// <param name="seen">The hosts that were inspected, by member name.</param>
    public async Task<ClusterView> ViewOfAsync(
        IReadOnlyList<EtcdEndpointHealth> rows, IReadOnlyDictionary<string, HostEtcd> seen, CancellationToken cancellationToken)
    {
        ClusterSide[] sides = await SidesAsync(rows, seen, cancellationToken);
        string? clusterId = sides.FirstOrDefault()?.ClusterId;
        EtcdClusterMember[]? list = sides.FirstOrDefault()?.List?.Select(AsItsOwner).ToArray();
        EtcdEndpointHealth[] own = [.. rows.Select(row => sides.Skip(1).Any(side => side.Rows.Contains(row)) ? MarkAsOtherSide(row) : row)];
        EtcdQuorumMember[] members = list is null
            ? [.. topology.Members.Select(m => WithoutList(m, own.First(r => r.Member == m), seen, clusterId))]
            : await Task.WhenAll(list.Select(entry => ObserveListedAsync(entry, own, seen, clusterId, cancellationToken)));
        EtcdMember[] order = [.. topology.Members];
        // If two entries match the same topology member, the healthy one comes first, because later code uses the first match.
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
            Sides = sides,
            Leader = leaders is [({ } id, { } term)] ? (id, term) : null,
            IsCorrupt = serving.Any(r => r.Alarms.Contains("CORRUPT")),
        };
    }

    // An etcd that runs on a copy of another member's data publishes its own name and client URL under that member's ID.
    private EtcdClusterMember AsItsOwner(EtcdClusterMember entry)
    {
        EtcdMember? owner = topology.Members.FirstOrDefault(m => entry.PeerUrls.Contains(m.PeerUrl(topology)));
        EtcdMember? publisher =
            topology.Members.FirstOrDefault(m => m.Name == entry.Name && entry.ClientUrls.Contains(m.ClientUrl(topology)));
        return owner is null || publisher is null || owner == publisher
            ? entry
            : entry with { Name = owner.Name, ClientUrls = [owner.ClientUrl(topology)] };
    }

    // Returns the topology's cluster first, and then the largest.
    private async Task<ClusterSide[]> SidesAsync(
        IReadOnlyList<EtcdEndpointHealth> rows, IReadOnlyDictionary<string, HostEtcd> seen, CancellationToken cancellationToken)
    {
        // After a restore by hand without the cluster flags, each host runs a member with the same ID.
        bool RunsOnOwnHost(EtcdEndpointHealth row) => seen.GetValueOrDefault(row.Member!.Name)?.DataIds is { } ids
            && EtcdIds.Hex(ids.MemberId) == row.MemberId;
        bool HasTwin(EtcdEndpointHealth row) => RunsOnOwnHost(row)
            && rows.Any(other => other.Member != row.Member && other.MemberId == row.MemberId && RunsOnOwnHost(other));

        ClusterSide[] groups = await Task.WhenAll(rows.Where(row => row.HasQuorum == true)
            .GroupBy(row => (row.ClusterId, row.LeaderId, HasTwin(row) ? row.Member : null))
            .Select(async group =>
            {
                EtcdMember endpoint = group.MaxBy(row => row.IsLeader == true)!.Member!;
                IReadOnlyList<EtcdClusterMember>? list = await health.MembersAsync(topology, endpoint, cancellationToken);
                return new ClusterSide([.. group], list is { Count: > 0 and <= MaxMembers } ? list : null);
            }));
        List<ClusterSide> sides = [];
        foreach (ClusterSide group in groups.OrderByDescending(group => group.Rows.Any(row => row.IsLeader == true)))
        {
            if (sides.FindIndex(group.IsOneWith) is var same and >= 0)
            {
                sides[same] = new([.. sides[same].Rows, .. group.Rows], sides[same].List ?? group.List);
            }
            else
            {
                sides.Add(group);
            }
        }

        return [.. sides.OrderByDescending(side => (side.ClusterId == topology.ClusterId, side.Rows.Count, side.List?.Count))];
    }

    private static EtcdEndpointHealth MarkAsOtherSide(EtcdEndpointHealth row)
        => row with { Healthy = false, HasQuorum = false, Error = "the member runs a separate cluster" };

    private static List<string> Problems(IReadOnlyList<EtcdQuorumMember> members, bool isListKnown, (string?, ulong?)[] leaders)
    {
        List<string> problems = [];
        if (!isListKnown)
        {
            problems.Add("no member returned the member list; the topology's members are shown instead");
        }

        problems.AddRange(members.Where(m => !ClusterView.IsHealthy(m)).Select(m => $"{m.DisplayName}: {m.Reason}"));
        problems.AddRange(members.Where(m => m.Member is null).Select(m => $"{m.Name} is a cluster member but is not in the topology"));
        if (leaders.Length > 1)
        {
            problems.Add("the members do not agree on the leader and the Raft term");
        }

        problems.AddRange(members.SelectMany(m => m.Health?.Alarms ?? []).Distinct().Select(alarm => $"alarm {alarm}"));
        return problems;
    }

    // Matches the entry to a topology member by, in this order: the peer URL, the name, the ID that each endpoint reports, and the --name
    // flag on each host. Two endpoints that report the same ID count as one member.
    private async Task<EtcdQuorumMember> ObserveListedAsync(
        EtcdClusterMember entry, IReadOnlyList<EtcdEndpointHealth> rows, IReadOnlyDictionary<string, HostEtcd> seen, string? clusterId,
        CancellationToken cancellationToken)
    {
        EtcdMember? named = topology.Members.FirstOrDefault(m => entry.PeerUrls.Contains(m.PeerUrl(topology)))
            ?? topology.Members.FirstOrDefault(m => m.Name == entry.Name);
        EtcdEndpointHealth? own = rows.Where(r => r.MemberId == entry.Id && r.ClusterId == clusterId).MaxBy(r => r.Member == named);
        EtcdMember? member = named ?? own?.Member
            ?? topology.Members.FirstOrDefault(m => seen.GetValueOrDefault(m.Name)?.Settings?["name"] == entry.Name);
        EtcdEndpointHealth? row = own ?? rows.FirstOrDefault(r => r.Member == member && r.MemberId is null);

        // Also try the client URL from the member list. While a member's address is being changed, the member keeps its old URL until it
        // restarts.
        if (row?.MemberId is null && HasUncheckedUrl(entry, row))
        {
            EtcdEndpointHealth listed = await health.CheckAsync(topology, entry, cancellationToken);
            if (listed.MemberId is { } id && id != entry.Id && listed.ClusterId == clusterId)
            {
                listed = WrongMemberResult(listed);
            }

            if (row is null || listed.MemberId is not null)
            {
                row = listed;
            }
        }

        return ToQuorumMember(
            member, entry, row ?? NeverStartedResult(entry), member is null ? null : seen.GetValueOrDefault(member.Name), clusterId);
    }

    private bool HasUncheckedUrl(EtcdClusterMember entry, EtcdEndpointHealth? row)
        => entry.ClientUrls.Count > 0 && (row is null || !entry.ClientUrls.Contains(row.Member!.ClientUrl(topology)));

    // Another member can answer if several members advertise the same URL, such as that of a load balancer.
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
        EtcdQuorumMember found = ToQuorumMember(member, null, row, host, clusterId);
        bool isForeign = hosts?.IsForeign(member) == true || (IdOf(host) is { } id && id != topology.ClusterId);
        bool isClusterOnAnyHost = seen.Values.Select(IdOf).OfType<string>().Contains(topology.ClusterId);
        return found.ServingState == EtcdServingState.Unknown && isForeign && isClusterOnAnyHost
            ? found with { ServingState = EtcdServingState.NotServing }
            : found;

        static string? IdOf(HostEtcd? host) => host?.DataIds is { } data ? EtcdIds.Hex(data.ClusterId) : null;
    }

    private EtcdQuorumMember ToQuorumMember(
        EtcdMember? member, EtcdClusterMember? entry, EtcdEndpointHealth row, HostEtcd? host, string? clusterId)
    {
        (EtcdServingState state, string reason) = StateOf(row, host, clusterId);
        return new EtcdQuorumMember
        {
            Name = entry switch { null => member!.Name, { Name.Length: 0 } => entry.Id, _ => entry.Name },
            Id = entry?.Id ?? row.MemberId,
            Member = member,
            PeerUrls = entry?.PeerUrls ?? [],
            LacksClientUrl = entry is { ClientUrls.Count: 0 },
            IsLearner = entry?.IsLearner ?? row.IsLearner ?? false,
            IsLeader = row.IsLeader == true && state == EtcdServingState.Serving,
            ServingState = state,
            Reason = reason,
            Health = row,
        };
    }

    private (EtcdServingState State, string Reason) StateOf(EtcdEndpointHealth row, HostEtcd? host, string? clusterId)
    {
        if (clusterId is not null && row.ClusterId is { } other && other != clusterId)
        {
            return (EtcdServingState.NotServing, $"the member belongs to another cluster (cluster ID {other})");
        }

        if (row.HasQuorum == true)
        {
            return (EtcdServingState.Serving, "");
        }

        if (row.HasQuorum == false)
        {
            return (EtcdServingState.NotServing, row.Healthy ? $"the member is a {row.Role}" : row.Error);
        }

        if (host is { IsRunning: false })
        {
            string cmdlet = topology.ManagedBy == EtcdManager.EtcdHa ? "Stop-EtcdMember" : "Stop-EtcdMember or Move-EtcdCluster";
            return (EtcdServingState.NotServing, host.Stopped is null ? "etcd is not running on the host" : $"stopped by {cmdlet}");
        }

        return (EtcdServingState.Unknown, row.Error);
    }

    // A host that cannot be inspected gets no entry, and the quorum guard treats it as unsafe.
    private Task ObserveHostAsync(
        IEnumerable<EtcdMember> members, TimeSpan timeout, ConcurrentDictionary<string, HostEtcd> seen, CancellationToken cancellationToken)
    {
        if (hosts is null)
        {
            return Task.CompletedTask;
        }

        return Task.WhenAll(members.Select(async member =>
        {
            if (await hosts.TryQueryAsync(member, HostEtcd.Query(topology, member), timeout, cancellationToken) is { } host)
            {
                seen[member.Name] = host;
            }
        }));
    }
}
