using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Makes the one view of a running cluster: asks all members, and hosts where it matters; knows how long it has been so.</summary>
/// <param name="hosts">Null: no host is looked at, so that a member that does not answer stays unknown.</param>
/// <param name="hostTime">Allowed for a host's answer: as long as a member has, 5 s unless told. A login that takes longer goes on, and the
/// next look finds it.</param>
internal sealed class ClusterObserver(
    EtcdTopology topology, IEtcdClusterClient health, ClusterHosts? hosts, TimeProvider clock, TimeSpan? hostTime = null)
{
    // Whoever says that there are none, or more than any cluster has, lies.
    private const int MostMembers = 64;

    private static readonly TimeSpan PromptAnswer = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _hostTime = hostTime ?? EtcdHealthClient.DefaultCommandTimeout;
    private (ClusterView View, long At)? _last;

    /// <summary>How long the cluster has been as it is counts from the next look on.</summary>
    public void Forget() => _last = null;

    /// <summary>The leader of the last look has handed over as it was asked to: that one term more is no unrest.</summary>
    public void LeaderWasMoved(string toId) => _last = _last is { } last ? (last.View with { SuccessorId = toId }, last.At) : null;

    /// <param name="disturbed">Members whose hosts are looked at, too; others' only where a member does not answer at once.</param>
    public async Task<ClusterView> ObserveAsync(IReadOnlyList<EtcdMember> disturbed, CancellationToken cancellationToken)
    {
        long at = clock.GetTimestamp();
        var seen = new ConcurrentDictionary<string, HostEtcd>(StringComparer.Ordinal);
        Task early = ObserveHostAsync(disturbed, seen, cancellationToken);
        Task<IReadOnlyList<EtcdEndpointHealth>> asking = health.CheckAsync(topology, cancellationToken);
        IEnumerable<EtcdMember> others = topology.Members.Except(disturbed);
        if (await Task.WhenAny(asking, Task.Delay(PromptAnswer, clock, cancellationToken)) == asking)
        {
            IReadOnlyList<EtcdEndpointHealth> answers = await asking;
            others = others.Where(m => answers.First(r => r.Member == m).MemberId is null);
        }

        await Task.WhenAll(early, ObserveHostAsync(others, seen, cancellationToken));
        IReadOnlyList<EtcdEndpointHealth> rows = await asking;

        // Of members of several clusters the one counts that most of them are in.
        string? clusterId = rows.Where(r => r.HasQuorum == true).GroupBy(r => r.ClusterId).MaxBy(g => g.Count())?.Key;
        EtcdEndpointHealth? endpoint = rows.Where(r => r.HasQuorum == true && r.ClusterId == clusterId).MaxBy(r => r.IsLeader == true);
        IReadOnlyList<EtcdClusterMember>? list =
            endpoint is null ? null : await health.MembersAsync(topology, endpoint.Member!, cancellationToken);
        list = list is { Count: > 0 and <= MostMembers } ? list : null;
        EtcdQuorumMember[] members = list is null
            ? [.. topology.Members.Select(m => Of(m, null, rows.First(r => r.Member == m), seen.GetValueOrDefault(m.Name), clusterId))]
            : await Task.WhenAll(list.Select(entry => OfListAsync(entry, rows, seen, clusterId, cancellationToken)));
        EtcdMember[] order = [.. topology.Members];
        // Of two entries that are one member's the one that serves comes first, and counts as it.
        members =
        [
            .. members.OrderBy(m => m.Member is null ? order.Length : Array.IndexOf(order, m.Member))
                .ThenBy(m => m.Service != EtcdMemberService.Serving),
        ];
        EtcdEndpointHealth[] serving =
            [.. members.Where(m => m.Service == EtcdMemberService.Serving).Select(m => m.Health).OfType<EtcdEndpointHealth>()];
        (string?, ulong?)[] leaders = [.. serving.Where(r => r.MemberId is not null).Select(r => (r.LeaderId, r.RaftTerm)).Distinct()];
        ClusterView view = new()
        {
            Quorum = new()
            {
                Topology = topology,
                ClusterId = clusterId,
                Members = members,
                IsListKnown = list is not null,
                Problems = [.. Problems(members, list is not null, leaders)],
            },
            Hosts = seen,
            Leader = leaders is [({ } id, { } term)] ? (id, term) : null,
            IsCorrupt = serving.Any(r => r.Alarms.Contains("CORRUPT")),
        };
        view = view.After(_last?.View, _last is { } last ? clock.GetElapsedTime(last.At, at) : default);
        _last = (view, at);
        return view;
    }

    private static IEnumerable<string> Problems(
        IReadOnlyList<EtcdQuorumMember> members, bool isListKnown, (string?, ulong?)[] leaders) =>
    [
        .. isListKnown ? [] : (string[])["no member told who the members are; those of the topology are shown"],
        .. members.Where(m => !ClusterView.Works(m)).Select(m => $"{m.Name}: {m.Reason}"),
        .. members.Where(m => m.Member is null).Select(m => $"{m.Name} is a member and not in the topology"),
        .. leaders.Length < 2 ? [] : (string[])["the members do not agree on a leader and its term"],
        .. members.SelectMany(m => m.Health?.Alarms ?? []).Distinct().Select(alarm => $"alarm {alarm}"),
    ];

    // An endpoint is the member it says it is, whatever the topology thinks: two that lead to one member are one. A member is on the host
    // its peers reach it at, whatever its name; where neither tells, its host knows what it is called.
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

        // One that moves answers where it did until it starts anew.
        if (row?.MemberId is null && entry.ClientUrls.Count > 0
            && (row is null || !entry.ClientUrls.Contains(row.Member!.ClientUrl(topology))))
        {
            EtcdEndpointHealth listed = await health.CheckAsync(topology, entry, cancellationToken);
            listed = listed.MemberId is { } id && id != entry.Id && listed.ClusterId == clusterId ? Misled(listed) : listed;
            row = row is null || listed.MemberId is not null ? listed : row;
        }

        return Of(member, entry, row ?? Unasked(entry), member is null ? null : seen.GetValueOrDefault(member.Name), clusterId);
    }

    // Members may advertise one URL, such as a balancer's: another's answer says nothing of the one that was asked for.
    private static EtcdEndpointHealth Misled(EtcdEndpointHealth row) => new()
    {
        Endpoint = row.Endpoint,
        Healthy = false,
        Took = row.Took,
        Error = $"another member, {row.MemberId}, answers at its URL",
    };

    private static EtcdEndpointHealth Unasked(EtcdClusterMember entry) => new()
    {
        Endpoint = string.Join(',', entry.PeerUrls),
        Healthy = false,
        HasQuorum = false,
        MemberId = entry.Id,
        Took = default,
        Error = "it was added and has never started",
    };

    private static EtcdQuorumMember Of(
        EtcdMember? member, EtcdClusterMember? entry, EtcdEndpointHealth row, HostEtcd? host, string? clusterId)
    {
        (EtcdMemberService service, string reason) = clusterId is not null && row.ClusterId is { } other && other != clusterId
                ? (EtcdMemberService.NotServing, $"it runs in another cluster, {other}")
            : row.HasQuorum == true ? (EtcdMemberService.Serving, "")
            : row.HasQuorum == false ? (EtcdMemberService.NotServing, row.Healthy ? $"it is a {row.Role}" : row.Error)
            : host is { Own.Count: 0 }
                ? (EtcdMemberService.NotServing, host.Stopped is null ? "no etcd runs on its host" : "Stop-EtcdMember stopped it")
            : (EtcdMemberService.Unknown, row.Error);
        return new EtcdQuorumMember
        {
            Name = entry switch { null => member!.Name, { Name.Length: 0 } => entry.Id, _ => entry.Name },
            Id = entry?.Id ?? row.MemberId,
            Member = member,
            PeerUrls = entry?.PeerUrls ?? [],
            IsLearner = entry?.IsLearner ?? row.IsLearner ?? false,
            IsLeader = row.IsLeader == true && service == EtcdMemberService.Serving,
            Service = service,
            Reason = reason,
            Health = row,
        };
    }

    // A host that cannot be looked at says nothing, which counts against whoever wants to disturb.
    private Task ObserveHostAsync(
        IEnumerable<EtcdMember> members, ConcurrentDictionary<string, HostEtcd> seen, CancellationToken cancellationToken)
        => hosts is null ? Task.CompletedTask : Task.WhenAll(members.Select(async member =>
        {
            if (await hosts.TryQueryAsync(member, HostEtcd.Query(topology, member), _hostTime, cancellationToken) is { } host)
            {
                seen[member.Name] = host;
            }
        }));
}
