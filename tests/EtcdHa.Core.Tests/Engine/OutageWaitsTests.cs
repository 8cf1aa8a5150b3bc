using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Tests.Staging;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>A restore and a status wait for each dead port once, and for all of them at the same time.</summary>
[Integration]
public sealed class OutageWaitsTests : IAsyncLifetime
{
    private const string ClusterId = "c";

    private readonly DroppingPort _etcdPort = new();
    private readonly DroppingPort _peerPort = new();
    private readonly TaskCompletionSource<ISshTransport> _deadLogin = new();
    private TestHost _survivorHost = null!;
    private SilentHosts _silent = null!;
    private ClusterHosts _hosts = null!;
    private int _tunnels;
    private int _peerTunnels;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static EtcdMember Survivor { get; } = new("infra0", "127.0.0.2");

    private EtcdMember Lost => new("infra1", "127.0.0.1") { ClientPort = _etcdPort.Port, PeerPort = PeerPort };

    /// <summary>Nothing listens on the default.</summary>
    private int PeerPort { get; set; } = 1;

    private bool ForbidsPeerTunnel { get; set; }

    private bool ForbidsClientTunnel { get; set; }

    private EtcdTopology Topology => Make.Topology(members: [Survivor, Lost]);

    private EtcdConnectionException? TunnelFailure { get; set; } =
        EtcdConnectionException.TimedOut("TCP connection", new OperationCanceledException());

    private FakeHealth Etcd => field ??= new() { Tunnel = AnswerThroughTunnel };

    public async ValueTask InitializeAsync()
    {
        _survivorHost = await TestHost.CreateAsync();
        _silent = new(new Connector(this));
        _hosts = new(_silent, TargetOf) { Silent = _silent };
    }

    public async ValueTask DisposeAsync()
    {
        _silent.Dispose();
        await _hosts.DisposeAsync();
        await _survivorHost.DisposeAsync();
        _etcdPort.Dispose();
        _peerPort.Dispose();
    }

    [Fact]
    public async Task The_members_are_queried_while_the_login_to_a_dead_host_still_waits()
    {
        using var files = new TemporaryFolder();
        var reader = new FactCollector(Topology, files["staging"], _hosts, Etcd, new(Topology.Members.Count), TimeProvider.System);

        Task<ClusterFacts> reading = reader.ReadAsync(Topology, Topology.Members, new RestoreRequest([Survivor]).PartsFor(Topology), Token);
        await HangGuard.UntilAsync(() => Etcd.QueryCount > 0 && _tunnels > 0 && _peerTunnels > 0);
        _deadLogin.SetException(new EtcdSshException(EtcdError.SshNoAnswer, Lost, 10));

        Assert.Equal([Lost], (await reading.Guarded()).Unreachable);
    }

    [Fact]
    public async Task A_status_waits_for_the_port_of_a_dead_member_only_once_and_during_the_login()
    {
        using var files = new TemporaryFolder();
        await using ClusterHosts hosts = new(new Connector(this), TargetOf);
        FakeHealth etcd = Etcd with { IsHealthy = (_, _) => false, Answers = member => member == Survivor };
        var reader = new FactCollector(Topology, files["staging"], hosts, etcd, new(Topology.Members.Count), TimeProvider.System);

        Task<ClusterFacts> reading =
            reader.ReadAsync(Topology, Topology.Members, FactParts.Hosts | FactParts.Quorum | FactParts.Unreachable, Token);
        await HangGuard.UntilAsync(() => _tunnels > 0 && _peerTunnels > 0);
        _deadLogin.SetException(new EtcdSshException(EtcdError.SshNoAnswer, Lost, 10));

        Assert.Equal(UnreachableState.Gone, (await reading.Guarded()).UnreachableStates.OrNull![Lost.Name]);
        Assert.Equal(1, _tunnels);
    }

    [Fact]
    public async Task A_member_that_is_silent_for_another_host_is_waited_for_once()
    {
        Assert.Equal(UnreachableState.Gone, await ObserveAsync());
        Assert.Equal(UnreachableState.Gone, await ObserveAsync());

        Assert.Equal(1, _tunnels);
    }

    [Fact]
    public async Task A_silent_member_that_returns_is_queried_again()
    {
        Assert.Equal(UnreachableState.Gone, await ObserveAsync());

        TunnelFailure = null;
        _etcdPort.Open();
        await _hosts.ProbeSilentAsync(Token);
        await HangGuard.UntilAsync(() => _hosts.Returns > 0);

        Assert.Equal(UnreachableState.Answering, await ObserveAsync());
    }

    [Fact]
    public async Task A_member_that_accepts_the_connection_gets_the_whole_timeout_each_time()
    {
        TunnelFailure = EtcdConnectionException.TimedOut("TLS handshake", new OperationCanceledException(), TlsFailure.TimedOut);
        _etcdPort.Open();
        Assert.Equal(UnreachableState.Listening, await ObserveAsync());

        TunnelFailure = null;

        Assert.Equal(UnreachableState.Answering, await ObserveAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_open_peer_port_is_noticed_although_the_client_port_cannot_be_queried(bool forbidsTunnel)
    {
        ForbidsPeerTunnel = forbidsTunnel;
        Assert.Equal(UnreachableState.Gone, await ObserveAsync());

        PeerPort = _peerPort.Port;
        _peerPort.Open();

        Assert.Equal(UnreachableState.Listening, await ObserveAsync());
    }

    [Fact]
    public async Task An_open_client_port_is_noticed_although_the_host_opens_no_tunnel_and_the_peer_port_is_closed()
    {
        ForbidsClientTunnel = true;
        TunnelFailure = new("forwarding is refused", ForwardingRefused(Lost.Address));
        _etcdPort.Open();

        Assert.Equal(UnreachableState.Listening, await ObserveAsync());
    }

    [Fact]
    public async Task A_silent_peer_port_is_waited_for_once_and_its_return_is_noticed()
    {
        ForbidsPeerTunnel = true;
        PeerPort = _peerPort.Port;
        Assert.Equal(UnreachableState.Gone, await ObserveAsync());
        Assert.True(ObserveAsync().IsCompletedSuccessfully);

        _peerPort.Open();
        await HangGuard.UntilAsync(() => _hosts.Returns > 0);

        Assert.Equal(UnreachableState.Listening, await ObserveAsync());
    }

    [Fact]
    public async Task A_member_of_another_cluster_at_the_address_counts_as_gone()
    {
        TunnelFailure = null;
        PeerPort = _peerPort.Port;
        _peerPort.Open();

        Assert.Equal(UnreachableState.Gone, await ObserveAsync(clusterId: "other"));
    }

    [Fact]
    public async Task A_member_is_unchecked_if_the_host_can_neither_open_a_tunnel_nor_connect()
    {
        ForbidsPeerTunnel = true;
        _survivorHost.Install("timeout", "exit 124");

        Assert.Equal(UnreachableState.Unchecked, await ObserveAsync());
    }

    private static ResolvedSshTarget TargetOf(EtcdMember member)
        => new(member.Address, 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, HangGuard.Never);

    private static EtcdSshException ForwardingRefused(string host)
        => new(EtcdError.SshJumpForwardingRefused, host, Survivor, "administratively prohibited");

    private Task<UnreachableState> ObserveAsync(string clusterId = ClusterId)
        => new UnreachableProbe(Topology, _hosts, Etcd, [Survivor], HangGuard.Never).ObserveAsync(Lost, [clusterId], Token);

    private string AnswerThroughTunnel()
    {
        Interlocked.Increment(ref _tunnels);
        if (TunnelFailure is { } failure)
        {
            throw new EtcdClusterException(failure, EtcdError.EtcdMemberListFailed, Lost, failure.Message);
        }

        return ClusterId;
    }

    private sealed class Connector(OutageWaitsTests test) : ISshConnector
    {
        public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
            => target.HostName == Survivor.Address
                ? new Transport(test, await test._survivorHost.Connector.ConnectAsync(target, cancellationToken))
                : await test._deadLogin.Task.WaitAsync(cancellationToken);

        public TimeSpan SilenceOf(ResolvedSshTarget target) => TimeSpan.FromTicks(target.HostName == Survivor.Address ? 0 : 1);
    }

    private sealed class Transport(OutageWaitsTests test, ISshTransport inner) : ISshTransport
    {
        public Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
            => inner.ExecuteAsync(command, standardInput, cancellationToken);

        public Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken)
        {
            if (port == test.PeerPort)
            {
                Interlocked.Increment(ref test._peerTunnels);
            }

            bool isForbidden = port == test.PeerPort ? test.ForbidsPeerTunnel : test.ForbidsClientTunnel;
            return isForbidden ? throw ForwardingRefused(host) : inner.ConnectAsync(host, port, cancellationToken);
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
