using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>A fake etcd client for a whole cluster. By default, all members are healthy and infra0 is the leader.</summary>
internal sealed record FakeHealth : IEtcdClusterClient
{
    /// <summary>Takes the number of the health query, counted from 0, and the member.</summary>
    public Func<int, EtcdMember, bool> IsHealthy { get; init; } = (_, _) => true;

    /// <summary>Whether a member's endpoint responds at all.</summary>
    public Func<EtcdMember, bool> Answers { get; init; } = _ => true;

    /// <summary>Changes the health row that a responding endpoint returns.</summary>
    public Func<EtcdEndpointHealth, EtcdEndpointHealth> EditRow { get; init; } = row => row;

    /// <summary>Maps the target of a leadership transfer to the new leader; null makes the transfer time out.</summary>
    public Func<string, string?> Moves { get; init; } = to => to;

    /// <summary>The health of any client URL from etcd's member list; null for a timeout.</summary>
    public EtcdEndpointHealth? Listed { get; init; }

    /// <summary>Returns the ID of the cluster that answers at a host that is not a member; null if none does.</summary>
    public Func<string, string?> ClusterAt { get; init; } = _ => null;

    public ServedData? Served { get; init; }

    public Func<string[]> Alarms { get; init; } = () => [];

    /// <summary>Null if no member reports it.</summary>
    public string? ClusterVersion { get; init; }

    /// <summary>A leadership transfer changes this name.</summary>
    public string Leader { get; set; } = "infra0";

    public int QueryCount { get; private set; }

    /// <summary>etcd's member list; null for the members of the topology.</summary>
    public IReadOnlyList<EtcdClusterMember>? Members { get; set; }

    /// <summary>Changes the member list that one member returns.</summary>
    public Func<EtcdMember, IReadOnlyList<EtcdClusterMember>, IReadOnlyList<EtcdClusterMember>> EditList { get; init; } = (_, list) => list;

    /// <summary>Handles a membership change.</summary>
    public Action<MemberChange> Change { get; set; } = _ => throw new NotSupportedException();

    /// <summary>Returns a member's hash at a revision.</summary>
    public Func<EtcdMember, long, EtcdDataHash> Hash { get; set; } = (_, _) => new(1, 0, 1);

    /// <summary>Writes a snapshot to the stream.</summary>
    public Func<Stream, Task> Snapshot { get; init; } = _ => throw new NotSupportedException();

    public UidKey Key { get; init; } = new(null, long.MaxValue);

    public long DbSize { get; init; } = 1000;

    /// <summary>Handles a maintenance call. Takes the member and the name of the call.</summary>
    public Func<EtcdMember, string, Task> Maintenance { get; init; } = (_, what) => throw new NotSupportedException(what);

    /// <summary>Returns the result of a call from another host; null to handle it like any other call.</summary>
    public Func<object>? Tunnel { get; init; }

    public Task<IReadOnlyList<EtcdEndpointHealth>> CheckAsync(EtcdTopology topology, CancellationToken cancellationToken)
    {
        int query = QueryCount++;
        return Task.FromResult<IReadOnlyList<EtcdEndpointHealth>>(
            [.. topology.Members.Select((m, i) => Row(topology, m, i, IsHealthy(query, m)))
                .Select(row => Answers(row.Member!) ? EditRow(row) : Silent(row))]);
    }

    public Task<EtcdEndpointHealth> CheckAsync(EtcdTopology topology, EtcdClusterMember listed, CancellationToken cancellationToken)
        => Task.FromResult(Listed
            ?? new EtcdEndpointHealth { Endpoint = listed.ClientUrls[0], Healthy = false, Took = default, Error = "connection timed out" });

    public Task<IReadOnlyList<EtcdClusterMember>?> MembersAsync(
        EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
        => Task.FromResult<IReadOnlyList<EtcdClusterMember>?>(EditList(
            member,
            Members ?? [.. topology.Members.Select(
                (m, i) => new EtcdClusterMember($"{i}", m.Name, [m.PeerUrl(topology)], [m.ClientUrl(topology)], IsLearner: false))]));

    public Task MoveLeaderAsync(EtcdTopology topology, EtcdMember leader, string targetId, CancellationToken cancellationToken)
    {
        Leader = Moves(topology.Members[int.Parse(targetId, CultureInfo.InvariantCulture)].Name)
            ?? throw new EtcdClusterException(EtcdError.LeaderTransferFailed, leader, "timed out");
        return Task.CompletedTask;
    }

    public Task ChangeMembersAsync(EtcdTopology topology, EtcdMember endpoint, MemberChange change, CancellationToken cancellationToken)
    {
        Change(change);
        return Task.CompletedTask;
    }

    public Task<EtcdDataHash> HashAsync(EtcdTopology topology, EtcdMember member, long revision, CancellationToken cancellationToken)
        => Task.FromResult(Hash(member, revision));

    public Task<string?> ClusterVersionAsync(EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
        => Task.FromResult(ClusterVersion);

    public Task SaveSnapshotAsync(
        EtcdTopology topology, EtcdMember member, Stream destination, Action<long, long>? progress, CancellationToken cancellationToken)
        => Snapshot(destination);

    public Task<T> CallAsync<T>(EtcdTopology topology, EtcdMember member, EtcdCall<T> call, CancellationToken cancellationToken)
    {
        object? answer = typeof(T) == typeof(UidKey) ? Key : Served;
        return answer?.GetType() == typeof(T)
            ? Task.FromResult((T)answer)
            : Maintenance(member, call.Name).ContinueWith(_ => default(T)!, TaskScheduler.Default);
    }

    public Task<T> CallFromAsync<T>(
        EtcdTopology topology, EtcdMember from, EtcdMember member, EtcdCall<T> call, CancellationToken cancellationToken)
        => Tunnel is null ? CallAsync(topology, member, call, cancellationToken) : Task.Run(() => (T)Tunnel(), cancellationToken);

    private static EtcdEndpointHealth Silent(EtcdEndpointHealth row)
        => new()
        {
            Endpoint = row.Endpoint,
            Topology = row.Topology,
            Member = row.Member,
            Healthy = false,
            Took = default,
            Error = "timed out",
        };

    private EtcdEndpointHealth Row(EtcdTopology topology, EtcdMember member, int number, bool isHealthy) => new()
    {
        Endpoint = member.ClientUrl(topology),
        Topology = topology,
        Member = member,
        Healthy = isHealthy,
        HasQuorum = isHealthy,
        Took = default,
        MemberId = $"{number}",
        ClusterId = "c",
        IsLeader = member.Name == Leader,
        LeaderId = $"{topology.Members.ToList().FindIndex(m => m.Name == Leader)}",
        RaftTerm = 2,
        DbSize = DbSize,
        Alarms = Alarms(),
        Error = isHealthy ? "" : "down",
    };

    public Task<EtcdEndpointHealth> CheckFromAsync(
        EtcdTopology topology, EtcdSshTarget from, MemberUrl url, CancellationToken cancellationToken)
    {
        string? id = ClusterAt(url.Host);
        return Task.FromResult(new EtcdEndpointHealth
        {
            Endpoint = url.Host,
            Healthy = id is not null,
            Took = default,
            ClusterId = id,
            Error = id is null ? "connection refused" : "",
        });
    }

    public void ReloadCredentials()
    {
    }
}

/// <summary>A clock on which one second passes with each health query, and no time passes otherwise.</summary>
internal sealed class HealthQueryClock(FakeHealth health) : TimeProvider
{
    public override long TimestampFrequency => 1;

    public override long GetTimestamp() => health.QueryCount;
}
