using System.Collections.Concurrent;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

public sealed class HealthProbeTests : IDisposable
{
    private static readonly EtcdTopology Cluster = Make.Topology();

    private static readonly SshTargetResolver Targets = new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));

    private readonly SshConnectionPool _connections = new();

    public void Dispose() => _connections.Dispose();

    [Fact]
    public async Task Without_SSH_the_client_port_is_dialed_directly_and_the_row_names_its_member()
    {
        var client = new Client();
        HealthProbe probe = Probe(client, null);

        EtcdEndpointHealth row = await CheckAsync(probe, Cluster.Members[1]);

        Assert.Equal((Cluster.Members[1], Cluster), (row.Member, row.Topology));
        Assert.Equal((new Uri("https://10.0.0.7:2379"), false), Assert.Single(client.Queried));
    }

    // For example, a dead member advertises https://127.0.0.1:2379, where each host's own member answers.
    [Fact]
    public async Task A_listed_member_is_unhealthy_if_another_member_answers_at_its_URL()
    {
        HealthProbe probe = Probe(new Client { MemberId = "1" }, new FakeSshConnector(_ => new Transport()));
        async Task<EtcdEndpointHealth> AskAsync(string id) => await probe.CheckAsync(
            Cluster, new EtcdClusterMember(id, "infra9", [], ["https://127.0.0.1:2379"], IsLearner: false),
            new(null!, TimeSpan.FromSeconds(30)), TestContext.Current.CancellationToken);

        Assert.Equal((false, null), ((await AskAsync("9")).Healthy, (await AskAsync("9")).MemberId));
        Assert.True((await AskAsync("1")).Healthy);
    }

    // etcd accepts any number as the port of an advertised URL, and a hostile member can list any text.
    [Theory]
    [InlineData("https://10.0.0.9:99999")]
    [InlineData("https://a@10.0.0.9:2379")]
    [InlineData("no URL")]
    public async Task An_invalid_URL_of_a_listed_member_is_skipped(string url)
    {
        var client = new Client { MemberId = "9" };
        var listed = new EtcdClusterMember("9", "infra9", [], [url, "https://10.0.0.9:2379"], IsLearner: false);

        EtcdEndpointHealth row = await Probe(client, null)
            .CheckAsync(Cluster, listed, new(null!, TimeSpan.FromSeconds(30)), TestContext.Current.CancellationToken);

        Assert.True(row.Healthy);
        Assert.Equal((new Uri("https://10.0.0.9:2379"), false), Assert.Single(client.Queried));
    }

    [Fact]
    public async Task Through_SSH_one_connection_per_host_is_reused_for_every_check()
    {
        var client = new Client();
        var connector = new FakeSshConnector(_ => new Transport());
        HealthProbe probe = Probe(client, connector);

        await CheckAsync(probe, Cluster.Members[0]);
        await CheckAsync(probe, Cluster.Members[0]);
        await CheckAsync(probe, Cluster.Members[1]);

        Assert.Equal(["10.0.0.6", "10.0.0.7"], connector.Targets.Select(t => t.HostName));
        Assert.All(client.Queried, a => Assert.True(a.IsThroughSsh));
    }

    [Fact]
    public async Task A_lost_SSH_connection_gives_an_unhealthy_row_and_the_next_check_reconnects()
    {
        var transports = new Queue<Transport>([new Transport { IsLost = true }, new Transport()]);
        Transport lost = transports.Peek();
        var connector = new FakeSshConnector(_ => transports.Dequeue());
        HealthProbe probe = Probe(new Client(), connector);

        EtcdEndpointHealth first = await CheckAsync(probe, Cluster.Members[0]);
        EtcdEndpointHealth second = await CheckAsync(probe, Cluster.Members[0]);

        Assert.Equal(
            (false, "https://10.0.0.6:2379", "The SSH connection to fake was lost."), (first.Healthy, first.Endpoint, first.Error));
        Assert.True(lost.IsDisposed);
        Assert.True(second.Healthy);
    }

    [Fact]
    public async Task Checks_from_one_host_share_one_SSH_connection_for_all_members()
    {
        var client = new Client();
        var transport = new Transport();
        var connector = new FakeSshConnector(_ => transport);
        HealthProbe probe = Probe(client, connector, new EtcdSshTarget("admin@10.0.0.99:2222"));

        EtcdEndpointHealth[] rows = await Task.WhenAll(Cluster.Members.Select(m => CheckAsync(probe, m)));

        Assert.Equal("admin@10.0.0.99:2222", Assert.Single(connector.Targets).ToString());
        Assert.Equal(Cluster.Members.Select(m => (m.Address, 2379)), transport.Connected.Order());
        Assert.All(rows, row => Assert.True(row.Healthy));
        Assert.All(rows, row => Assert.Equal("admin@10.0.0.99:2222", row.From));
        Assert.Equal(Cluster.Members, rows.Select(row => row.Member));
        Assert.Equal(
            Cluster.Members.Select(m => new Uri($"https://{m.Address}:2379")), client.Queried.Select(a => a.Url).OrderBy(u => u.Host));
    }

    [Fact]
    public async Task A_lost_shared_SSH_connection_is_reopened_once_for_all_members()
    {
        var transports = new Queue<Transport>([new Transport { IsLost = true }, new Transport()]);
        var connector = new FakeSshConnector(_ => transports.Dequeue());
        HealthProbe probe = Probe(new Client(), connector, new EtcdSshTarget("10.0.0.99"));

        EtcdEndpointHealth lost = await CheckAsync(probe, Cluster.Members[0]);
        EtcdEndpointHealth[] rows = await Task.WhenAll(Cluster.Members.Select(m => CheckAsync(probe, m)));

        Assert.Equal((false, "The SSH connection to fake was lost.", "ubuntu@10.0.0.99"), (lost.Healthy, lost.Error, lost.From));
        Assert.All(rows, row => Assert.True(row.Healthy, row.Error));
        Assert.Equal(2, connector.Targets.Count);
    }

    [Fact]
    public async Task A_silent_SSH_host_gives_an_unhealthy_row_and_its_login_is_reused_by_the_next_check()
    {
        var connector = new SlowConnector { IsSilent = true };
        HealthProbe probe = Probe(new Client(), connector);

        EtcdEndpointHealth early = await CheckAsync(probe, Cluster.Members[0], TimeSpan.FromMilliseconds(50));
        connector.Answer.SetResult(new Transport());
        EtcdEndpointHealth late = await CheckAsync(probe, Cluster.Members[0], TimeSpan.FromSeconds(30));

        Assert.Equal((false, "no answer within 0.05 s (SSH connection to ubuntu@10.0.0.6)"), (early.Healthy, early.Error));
        Assert.True(late.Healthy, late.Error);
        Assert.Equal(1, connector.Logins);
    }

    [Fact]
    public async Task A_slow_login_does_not_count_against_the_member()
    {
        var client = new Client();
        var connector = new SlowConnector();
        HealthProbe probe = Probe(client, connector);

        Task<EtcdEndpointHealth> check = CheckAsync(probe, Cluster.Members[0], TimeSpan.FromMilliseconds(200));
        await client.TimedOut.Task.Guarded();
        connector.Answer.SetResult(new Transport());

        Assert.True((await check).Healthy);
        Assert.Equal(1, connector.Logins);
    }

    [Fact]
    public async Task A_canceled_check_throws_and_returns_no_row()
    {
        HealthProbe probe = Probe(new Client(), new SlowConnector());
        using var cancel = new CancellationTokenSource();
        Task<EtcdEndpointHealth> check = probe.CheckAsync(Cluster, Cluster.Members[0], new(null!, TimeSpan.FromMinutes(5)), cancel.Token);

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => check);
    }

    [Fact]
    public async Task A_member_that_was_not_waited_for_is_checked_again_if_another_member_has_a_quorum()
    {
        EtcdRoute route = new(null, Targets);
        HealthProbe probe = new(new Client { HasQuorum = url => url.Host != "10.0.0.6" || route.Leaderless.IsEmpty }, route);
        route.Leaderless[new(new("https://10.0.0.6:2379"), 1, 1, 2, TimeSpan.FromSeconds(30))] = true;

        IReadOnlyList<EtcdEndpointHealth> rows =
            await probe.CheckAllAsync(Cluster, new(null!, TimeSpan.FromSeconds(30)), TestContext.Current.CancellationToken);

        Assert.All(rows, row => Assert.True(row.HasQuorum));
    }

    private HealthProbe Probe(IEtcdHealthClient client, ISshConnector? connector, EtcdSshTarget? from = null)
        => new(client, new(connector is null ? null : _connections.CreateConnector(_ => connector), Targets)
        {
            Order = RouteOrder.SshOnly,
            From = from,
        });

    private static Task<EtcdEndpointHealth> CheckAsync(HealthProbe probe, EtcdMember member, TimeSpan? timeout = null)
        => probe.CheckAsync(Cluster, member, new(null!, timeout ?? TimeSpan.FromSeconds(30)), TestContext.Current.CancellationToken);

    private sealed class SlowConnector : ISshConnector
    {
        public TaskCompletionSource<ISshTransport> Answer { get; } = new();

        public int Logins { get; private set; }

        public bool IsSilent { get; init; }

        public TimeSpan SilenceOf(ResolvedSshTarget target) => IsSilent ? TimeSpan.FromSeconds(1) : TimeSpan.Zero;

        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
        {
            Logins++;
            return Answer.Task.WaitAsync(cancellationToken);
        }
    }

    private sealed class Client : IEtcdHealthClient
    {
        private readonly List<(Uri Url, bool IsThroughSsh)> _queried = [];

        public IReadOnlyList<(Uri Url, bool IsThroughSsh)> Queried => _queried;

        public TaskCompletionSource TimedOut { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string? MemberId { get; init; }

        public Func<Uri, bool?> HasQuorum { get; init; } = _ => null;

        public async Task<EtcdEndpointHealth> CheckAsync(
            EtcdEndpoint endpoint,
            EtcdClientCredentials credentials,
            TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
        {
            lock (_queried)
            {
                _queried.Add((endpoint.ClientUrl, endpoint.Dial is not null));
            }

            EtcdEndpointHealth row = new() { Endpoint = endpoint.ToString(), Healthy = true, Took = TimeSpan.Zero, MemberId = MemberId };
            try
            {
                if (endpoint.Dial is not null)
                {
                    using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                    limit.CancelAfter(commandTimeout!.Value);
                    await endpoint.ConnectAsync(limit.Token);
                }

                return row with { HasQuorum = HasQuorum(endpoint.ClientUrl) };
            }
            catch (EtcdConnectionException e)
            {
                cancellationToken.ThrowIfCancellationRequested();
                TimedOut.TrySetResult();
                return row with { Healthy = false, Error = e.Describe(commandTimeout!.Value), HasTimedOut = e.TimedOutAt is not null };
            }
        }

        public Task<IReadOnlyList<EtcdClusterMember>> ListMembersAsync(
            EtcdEndpoint endpoint,
            EtcdClientCredentials credentials,
            TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task MoveLeaderAsync(
            EtcdEndpoint endpoint, EtcdClientCredentials credentials, string targetId, TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task ChangeMembersAsync(
            EtcdEndpoint endpoint, EtcdClientCredentials credentials, MemberChange change, TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task<EtcdDataHash> HashAsync(
            EtcdEndpoint endpoint, EtcdClientCredentials credentials, long revision, TimeSpan? commandTimeout = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task SaveSnapshotAsync(
            EtcdEndpoint endpoint,
            EtcdClientCredentials credentials,
            Stream destination,
            Action<long, long>? progress = null,
            CancellationToken cancellationToken = default)
            => throw new NotSupportedException();

        public Task<T> CallAsync<T>(
            EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdCall<T> call, CancellationToken cancellationToken = default)
            => throw new NotSupportedException();
    }

    private sealed class Transport : ISshTransport
    {
        public bool IsLost { get; init; }

        public bool IsDisposed { get; private set; }

        public ConcurrentBag<(string Host, int Port)> Connected { get; } = [];

        public Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
            => throw new NotSupportedException();

        public Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken)
        {
            Connected.Add((host, port));
            if (IsLost)
            {
                throw new EtcdSshException(EtcdError.SshConnectionLost, "fake");
            }

            return Task.FromResult(Stream.Null);
        }

        public ValueTask DisposeAsync()
        {
            IsDisposed = true;
            return ValueTask.CompletedTask;
        }
    }
}
