using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>Answers like the members of a cluster that was bootstrapped from <see cref="Running"/>.</summary>
internal sealed class FakeEtcdClient : IEtcdHealthClient
{
    private int _checks;

    /// <summary>How many of the first health checks get no answer.</summary>
    public int UnansweredChecks { get; set; }

    /// <summary>Null while no member answers.</summary>
    public EtcdTopology? Running { get; set; }

    public bool HasNoSpaceAlarm { get; set; }

    public long DbSize { get; set; } = 1000;

    public Task<EtcdEndpointHealth> CheckAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
    {
        EtcdEndpointHealth down = new() { Endpoint = endpoint.ToString(), Healthy = false, Took = default, Error = "connection refused" };
        EtcdMember? member = Running?.Members.First(m => m.Address == endpoint.Host);
        return Task.FromResult(member is null || Interlocked.Increment(ref _checks) <= UnansweredChecks ? down : down with
        {
            Healthy = !HasNoSpaceAlarm,
            HasQuorum = true,
            Error = "",
            MemberId = IdOf(member),
            ClusterId = Running!.ClusterId,
            IsLeader = member == Running.Members[0],
            LeaderId = IdOf(Running.Members[0]),
            RaftTerm = 2,
            DbSize = DbSize,
            Alarms = HasNoSpaceAlarm ? ["NOSPACE"] : [],
        });
    }

    public Task<IReadOnlyList<EtcdClusterMember>> ListMembersAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
        => Task.FromResult<IReadOnlyList<EtcdClusterMember>>(
            [.. Running!.Members.Select(
                m => new EtcdClusterMember(IdOf(m), m.Name, [m.PeerUrl(Running)], [m.ClientUrl(Running)], IsLearner: false))]);

    public Task<EtcdDataHash> HashAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, long revision, TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
        => Task.FromResult(new EtcdDataHash(1, 0, 1));

    public Task<T> CallAsync<T>(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdCall<T> call, CancellationToken cancellationToken = default)
    {
        if (call.ErrorId == EtcdMaintenance.Disarm("1", EtcdAlarmKind.NoSpace).ErrorId)
        {
            HasNoSpaceAlarm = false;
        }

        if (call.ErrorId == EtcdError.KeyListFailed)
        {
            throw new EtcdClusterException(call.ErrorId, endpoint, "etcdserver: permission denied");
        }

        object answer = call switch
        {
            _ when typeof(T) == typeof(UidKey) => new UidKey(Running?.ClusterUid, long.MaxValue),
            _ when call.ErrorId == EtcdMaintenance.Alarms.ErrorId => new[] { ("1", EtcdAlarmKind.NoSpace) },
            _ when call.ErrorId == EtcdMaintenance.Write.ErrorId => 1L,
            _ => true,
        };
        return Task.FromResult((T)answer);
    }

    public Task MoveLeaderAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, string targetId, TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
        => throw new NotSupportedException();

    public Task ChangeMembersAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, MemberChange change, TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
        => throw new NotSupportedException();

    public Task SaveSnapshotAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        Stream destination,
        Action<long, long>? progress = null,
        CancellationToken cancellationToken = default)
        => throw new NotSupportedException();

    private string IdOf(EtcdMember member) => EtcdIds.Hex(EtcdIds.MemberId(Running!, member));
}
