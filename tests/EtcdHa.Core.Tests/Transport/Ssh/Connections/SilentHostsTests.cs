using EtcdHa.Core.Tests.Cluster.Etcd;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.Connections;

public sealed class SilentHostsTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(200);

    private readonly DroppingPort _port = new();
    private readonly Logins _logins = new();
    private readonly SilentHosts _hosts;

    public SilentHostsTests() => _hosts = new(_logins);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ResolvedSshTarget Target => new("127.0.0.1", _port.Port, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, HangGuard.Never);

    public void Dispose()
    {
        _hosts.Dispose();
        _port.Dispose();
    }

    [Fact]
    public async Task A_dead_host_is_waited_for_once()
    {
        EtcdSshException first = await FailureAsync(_hosts.ForOptionalHosts(Limit));
        EtcdSshException second = await FailureAsync(_hosts);

        Assert.Equal((EtcdError.SshNoAnswer, 1), (first.Id, _logins.Count));
        Assert.Same(first, second);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_host_that_returns_is_connected_again(bool isProbedAgain)
    {
        await FailureAsync(_hosts.ForOptionalHosts(Limit));

        _port.Open();
        _logins.Finish();
        if (isProbedAgain)
        {
            await _hosts.Ports.ProbeAgainAsync(Token);
        }

        await HangGuard.UntilAsync(() => _hosts.Ports.ErrorOf(SilentHosts.PortOf(Target)) is null);
        Assert.NotNull(await _hosts.ConnectAsync(Target, Token).Guarded());
    }

    [Fact]
    public async Task A_host_that_accepts_the_connection_is_waited_for_beyond_the_limit()
    {
        await using TestListener overloaded = TestListener.Silent();

        Task<ISshTransport> login = _hosts.ForOptionalHosts(Limit).ConnectAsync(Target with { Port = overloaded.Address.Port }, Token);
        await HangGuard.UntilAsync(() => overloaded is { Accepted: > 0, Open: 0 });
        _logins.Finish();

        Assert.NotNull(await login.Guarded());
        Assert.Equal(1, overloaded.Accepted);
    }

    [Fact]
    public async Task The_real_connector_reports_the_silence_of_a_dead_host()
    {
        using var pool = new SshConnectionPool();
        using var hosts = new SilentHosts(pool.CreateConnector(hops => new SshNetConnector(hops)));

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(
            () => hosts.ForOptionalHosts(Limit).ConnectAsync(Target with { ConnectTimeout = HangGuard.Limit }, Token));

        Assert.Equal(EtcdError.SshNoAnswer, error.Id);
    }

    private Task<EtcdSshException> FailureAsync(ISshConnector connector)
        => Assert.ThrowsAsync<EtcdSshException>(() => connector.ConnectAsync(Target, Token).Guarded());

    private sealed class Logins : ISshConnector
    {
        private readonly TaskCompletionSource<ISshTransport> _answer = new();

        public int Count { get; private set; }

        public void Finish() => _answer.SetResult(new FakeSshTransport((_, _) => throw new NotSupportedException()));

        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
        {
            Count++;
            return _answer.Task.WaitAsync(cancellationToken);
        }

        public TimeSpan SilenceOf(ResolvedSshTarget target) => Limit;
    }
}
