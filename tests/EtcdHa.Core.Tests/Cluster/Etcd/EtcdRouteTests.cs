using System.Net;
using System.Net.Sockets;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Jump;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

public sealed class EtcdRouteTests : IDisposable
{
    private static readonly EtcdMember Member = new("infra0", "127.0.0.1") { Ssh = new("ubuntu@host") };
    private static readonly EtcdTopology Topology = Make.Topology(members: [Member]);
    private static readonly SshTargetResolver Targets = new(new SshEnvironment("ubuntu", "/nowhere", "/nowhere/known_hosts", _ => true));

    private readonly DroppingPort _dropping = new();
    private readonly Sshd _sshd = new();
    private int _notes;

    private EtcdRoute Route { get => field ??= new(_sshd, Targets) { FellBack = () => _notes++ }; set; }

    public void Dispose() => _dropping.Dispose();

    [Fact]
    public async Task An_open_port_is_reached_directly_without_a_note()
    {
        _dropping.Open();

        Assert.Null(await ConnectAsync(_dropping.Port));
        Assert.Equal(0, _notes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_port_that_is_closed_to_the_workstation_is_reached_through_SSH_with_one_note(bool dropsPackets)
    {
        int port = dropsPackets ? _dropping.Port : 1;

        Assert.Equal(("ubuntu@host", "ubuntu@host", 1), (await ConnectAsync(port), await ConnectAsync(port), _notes));
    }

    [Fact]
    public async Task A_member_that_starts_between_the_two_attempts_is_still_reached_directly()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _sshd.Forwarding = () => socket.Listen(8);

        Assert.Null(await ConnectAsync(((IPEndPoint)socket.LocalEndPoint!).Port));
        Assert.Equal(0, _notes);
    }

    [Fact]
    public async Task A_stopped_member_behind_a_firewall_is_reported_without_waiting_for_the_direct_connection()
    {
        _sshd.Refusal = new(SshChannelRefusedException.ConnectFailed, "Connection refused");

        EtcdConnectionException error = await Assert.ThrowsAsync<EtcdConnectionException>(() => ConnectAsync(_dropping.Port));

        Assert.True(error.IsRefused, error.Message);
        Assert.DoesNotContain("AllowTcpForwarding", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Behind_a_jump_host_the_tunnel_comes_first_and_the_direct_connection_second()
    {
        EtcdTopology behind = Topology with { Ssh = new() { JumpHost = [new("bastion")] } };
        _dropping.Open();

        string? tunneled = await ConnectAsync(_dropping.Port, behind);
        _sshd.Refusal = new(SshChannelRefusedException.Prohibited, "open failed");

        Assert.Equal(("ubuntu@host", null, 0), (tunneled, await ConnectAsync(_dropping.Port, behind), _notes));
    }

    [Fact]
    public async Task Behind_a_ProxyCommand_the_tunnel_comes_first()
    {
        FakeSshConfigFiles files = new() { [Path.Combine("/home", ".ssh", "config")] = "ProxyCommand gateway %h" };
        SshEnvironment environment = new("ubuntu", "/home", "/etc/known_hosts", _ => true) { ConfigFiles = files };
        Route = Route with { Targets = new(environment) };
        _dropping.Open();

        Assert.Equal("ubuntu@host", await ConnectAsync(_dropping.Port));
    }

    [Fact]
    public async Task Behind_a_silent_jump_host_an_open_port_is_reached_directly()
    {
        _sshd.IsSilent = true;
        _dropping.Open();

        Assert.Null(await ConnectAsync(_dropping.Port, Topology with { Ssh = new() { JumpHost = [new("bastion")] } }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task If_sshd_forbids_the_tunnel_too_the_error_names_both_remedies(bool throughSsh)
    {
        _sshd.Refusal = new(SshChannelRefusedException.Prohibited, "open failed");

        EtcdConnectionException error =
            await Assert.ThrowsAsync<EtcdConnectionException>(() => ConnectAsync(1, Topology with { ThroughSsh = throughSsh }));

        Assert.Contains("open port 1 to this computer, or allow forwarding", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rejected_login_is_not_repeated_by_the_next_request()
    {
        _sshd.LoginError = new EtcdSshAuthenticationException(EtcdError.SshIdentityNotFound, "ubuntu@host", "publickey");

        await Assert.ThrowsAsync<EtcdConnectionException>(() => ConnectAsync(1));
        await Assert.ThrowsAsync<EtcdConnectionException>(() => ConnectAsync(1));

        Assert.Equal(1, _sshd.Logins);
    }

    // Returns the host of the tunnel; null for a direct connection.
    private async Task<string?> ConnectAsync(int port, EtcdTopology? topology = null)
    {
        await using EtcdPath path = Route.To(topology ?? Topology, Member, new($"https://127.0.0.1:{port}"));
        await using Stream stream =
            await path.Endpoint.OpenAsync((way, token) => way.ConnectAsync(token), TestContext.Current.CancellationToken).Guarded();
        return path.From;
    }

    private sealed class Sshd : ISshConnector, ISshTransport
    {
        public Action Forwarding { get; set; } = () => { };

        public SshChannelRefusedException? Refusal { get; set; }

        public Exception? LoginError { get; set; }

        public bool IsSilent { get; set; }

        public int Logins { get; private set; }

        public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
        {
            Logins++;
            await Task.Delay(IsSilent ? Timeout.Infinite : 0, cancellationToken);
            return LoginError is null ? this : throw LoginError;
        }

        public Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken)
        {
            Forwarding();
            return Refusal is null
                ? Task.FromResult(Stream.Null)
                : throw SshErrors.NotConnected(Refusal, host, port, Targets.Resolve(Member, Topology));
        }

        public Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
            => throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
