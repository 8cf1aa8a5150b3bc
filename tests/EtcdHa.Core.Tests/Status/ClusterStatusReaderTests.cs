using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Status;

/// <summary>Many clusters at the same time, one of them real.</summary>
[Integration]
public sealed class ClusterStatusReaderTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_healthy_cluster_is_Ok_beside_99_that_hang_or_are_down_or_give_wrong_responses()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        EtcdTopology real = cluster.Topology with { Name = "real" };
        await using TestListener silent = TestListener.Silent();
        await using TestListener garbage = TestListener.Start(
            (stream, stop) => stream.WriteAsync(Encoding.ASCII.GetBytes(new string('x', 1000)), stop).AsTask());
        EtcdTopology At(int port) => real with { Members = [new EtcdMember("infra0", "127.0.0.1") { ClientPort = port, PeerPort = port }] };
        EtcdTopology[] all =
        [
            .. Enumerable.Range(0, 99).Select(i => (i % 4) switch
            {
                0 => At(silent.Address.Port),
                1 => At(port: 1),
                2 => At(garbage.Address.Port),
                _ => real with { ClusterId = "beef" },
            } with { Name = $"c{i}" }),
            real,
        ];
        var time = TimeSpan.FromSeconds(30);
        var reader = Reader(time);
        ConcurrentBag<EtcdClusterStatus> rows = [];
        var options = new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = TestContext.Current.CancellationToken };

        await Parallel.ForEachAsync(
            all, options, async (topology, token) => rows.Add(await reader.ReadAsync(topology, cluster.StagingPath, token)));

        foreach (IGrouping<string, EtcdClusterStatus> same in rows.GroupBy(r => $"{r.State} {r.Reason}"))
        {
            output.WriteLine($"{same.Count()} {same.Key}");
        }

        Assert.Equal(100, rows.DistinctBy(r => r.Cluster).Count());
        EtcdClusterStatus valid = Assert.Single(rows, r => r.State != EtcdClusterState.Unknown);
        Assert.Equal(
            ("real", EtcdClusterState.Ok, "", 3, 1), (valid.Cluster, valid.State, valid.Reason, valid.Healthy, valid.FaultTolerance));
        Assert.All(rows.Where(r => r != valid), r => Assert.NotEmpty(r.Reason));
    }

    [Fact]
    public async Task One_hung_member_makes_the_cluster_AtRisk_and_two_make_it_NoQuorum()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        var reader = Reader(TimeSpan.FromSeconds(24));

        cluster.Signal(0, "STOP");
        EtcdClusterStatus one = await reader.ReadAsync(cluster.Topology, cluster.StagingPath, TestContext.Current.CancellationToken);
        cluster.Signal(1, "STOP");
        EtcdClusterStatus two = await reader.ReadAsync(cluster.Topology, cluster.StagingPath, TestContext.Current.CancellationToken);

        Assert.Equal((EtcdClusterState.AtRisk, 2, 0), (one.State, one.Healthy, one.FaultTolerance));
        Assert.Equal((EtcdClusterState.NoQuorum, 0), (two.State, two.Healthy));
    }

    [Fact]
    public async Task Through_SSH_each_host_gets_one_connection_that_is_closed_after_the_query()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        ConcurrentBag<Host> hosts = [];
        var connector = new FakeSshConnector(_ =>
        {
            var host = new Host();
            hosts.Add(host);
            return host;
        });
        using var shared = new SshConnectionPool(keepsIdle: false);
        var reader = new ClusterStatusReader(
            shared.CreateConnector(_ => connector), Targets,
            new()
            {
                IsThroughSsh = true,
                Depth = StatusDepth.Status,
                SkipsHosts = true,
                Limits = FactLimits.Within(TimeSpan.FromSeconds(80)),
            },
            TimeProvider.System);

        EtcdClusterStatus status = await reader.ReadAsync(cluster.Topology, cluster.StagingPath, TestContext.Current.CancellationToken);

        Assert.Equal((EtcdClusterState.Ok, ""), (status.State, status.Reason));
        Assert.Equal(3, hosts.Count);
        Assert.All(hosts, host => Assert.True(host.IsClosed));
    }

    [Fact]
    public async Task A_member_that_runs_with_force_new_cluster_is_a_problem()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(1, null, "--force-new-cluster");
        var reader = Reader(HangGuard.Limit);

        EtcdClusterStatus status = await reader.ReadAsync(cluster.Topology, cluster.StagingPath, TestContext.Current.CancellationToken);

        Assert.Contains("--force-new-cluster", status.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_host_that_times_out_counts_as_slow_if_its_proxy_may_be_the_cause(bool isProxySilent)
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(1, null);
        EtcdSshException timeout = new(EtcdError.SshConnectTimeout, "fake", 5) { IsProxySilent = isProxySilent };
        var reader = new ClusterStatusReader(
            new FakeSshConnector(_ => throw timeout), Targets,
            new() { Depth = StatusDepth.Status, Limits = FactLimits.Within(HangGuard.Limit) }, TimeProvider.System);

        EtcdClusterStatus status = await reader.ReadAsync(cluster.Topology, cluster.StagingPath, TestContext.Current.CancellationToken);

        Assert.Equal(isProxySilent, status.Findings.Any(finding => $"{finding}".Contains("may be up", StringComparison.Ordinal)));
    }

    private static SshTargetResolver Targets => new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));

    private static ClusterStatusReader Reader(TimeSpan timeout) => new(
        new FakeSshConnector(_ => throw new EtcdSshException(EtcdError.SshConnectionLost, "fake")), Targets,
        new() { Depth = StatusDepth.Status, SkipsHosts = true, Limits = FactLimits.Within(timeout) }, TimeProvider.System);

    private sealed class Host : ISshTransport
    {
        public bool IsClosed { get; private set; }

        public Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
            => throw new EtcdHostException(EtcdError.RemoteToolNotFound, "fake", "sh");

        public async Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(host, port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }

        public ValueTask DisposeAsync()
        {
            IsClosed = true;
            return ValueTask.CompletedTask;
        }
    }
}
