using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Transport.Ssh.Config;
using Etcdserverpb;
using Microsoft.Extensions.Time.Testing;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>The health checks of one command, on a member whose reads wait for a leader.</summary>
[Integration]
public sealed class LeaderlessMemberTests : IAsyncLifetime
{
    private static readonly ResponseHeader Header = new() { ClusterId = 7, MemberId = 1 };

    private readonly TestCa _ca = new();

    // No timeout expires unless the test advances this clock.
    private readonly FakeTimeProvider _clock = new();
    private readonly ManualResetEventSlim _elected = new();
    private readonly EtcdRoute _route = new(null, new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true)));
    private ScriptedEtcd _etcd = null!;
    private Func<StatusResponse> _status = () => Status(leader: 0, term: 2);
    private int _statusCount;

    public async ValueTask InitializeAsync()
    {
        Func<byte[], object> read = _ =>
        {
            _elected.Wait(HangGuard.Limit);
            return new RangeResponse { Header = Header };
        };
        Func<byte[], object> status = _ =>
        {
            Interlocked.Increment(ref _statusCount);
            return _status();
        };
        _etcd = await ScriptedEtcd.StartAsync(
            _ca, new Dictionary<string, object> { [ScriptedEtcd.Range] = read, [ScriptedEtcd.Status] = status });
    }

    public async ValueTask DisposeAsync()
    {
        _elected.Set();
        await _etcd.DisposeAsync();
        _ca.Dispose();
        _elected.Dispose();
    }

    [Fact]
    public async Task A_member_that_still_has_no_leader_in_the_same_term_is_not_waited_for_again()
    {
        await TimeOutAsync();

        EtcdEndpointHealth second = await CheckAsync();

        Assert.Equal((false, "etcdserver: no leader"), (second.HasQuorum, second.Error));
    }

    [Fact]
    public async Task A_member_in_a_new_term_gets_time_for_its_election()
    {
        await TimeOutAsync();

        await RequireWaitForElectionAsync(term: 3);
    }

    [Fact]
    public async Task A_member_that_lost_its_leader_during_the_last_check_gets_time_for_its_election()
    {
        _status = () => Status(leader: _statusCount == 1 ? 5UL : 0, term: 2);
        await TimeOutAsync();

        await RequireWaitForElectionAsync(term: 2);
    }

    private static StatusResponse Status(ulong leader, ulong term)
        => new() { Header = Header, Version = "3.5.30", Leader = leader, RaftTerm = term };

    // The election ends only when a check that is still waiting requests the status a second time.
    private async Task RequireWaitForElectionAsync(ulong term)
    {
        _statusCount = 0;
        _status = () =>
        {
            if (_statusCount > 1)
            {
                _elected.Set();
            }

            return Status(leader: 0, term);
        };

        Assert.True((await CheckAsync()).HasQuorum);
    }

    // The clock advances slowly, so that the client receives the second status before its timeout.
    private async Task TimeOutAsync()
    {
        Task<EtcdEndpointHealth> check = CheckAsync();
        while (!check.IsCompleted)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(_statusCount > 1 ? 50 : 0));
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }

        Assert.False((await check).HasQuorum);
    }

    private async Task<EtcdEndpointHealth> CheckAsync()
    {
        EtcdTopology topology = Make.Topology();
        await using EtcdPath path = _route.To(topology, topology.Members[0], _etcd.Endpoint.ClientUrl);
        return await new EtcdHealthClient(_clock)
            .CheckAsync(path.Endpoint, _ca.Client(), TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken).Guarded();
    }
}
