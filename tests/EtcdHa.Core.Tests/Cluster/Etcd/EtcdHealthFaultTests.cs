using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using EtcdHa.Core.Cluster.Etcd;
using Microsoft.Extensions.Time.Testing;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>Peers that are not a healthy etcd; none of these needs etcd.</summary>
public sealed class EtcdHealthFaultTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly EtcdClientCredentials _credentials;

    // No timeout expires unless the test advances this clock.
    private readonly FakeTimeProvider _clock = new();
    private readonly EtcdHealthClient _client;
    private readonly TaskCompletionSource _isWaiting = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public EtcdHealthFaultTests()
    {
        _credentials = _ca.Client();
        _client = new EtcdHealthClient(_clock);
    }

    public void Dispose() => _ca.Dispose();

    [Integration]
    [Fact]
    public async Task A_closed_port_is_reported_as_connection_refused()
    {
        using var unused = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        unused.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        int port = ((IPEndPoint)unused.LocalEndPoint!).Port;

        EtcdEndpointHealth row = await _client.CheckAsync(new EtcdEndpoint(new Uri($"https://127.0.0.1:{port}")), _credentials).Guarded();

        Assert.Equal($"dial tcp 127.0.0.1:{port}: connect: connection refused", row.Error);
        Assert.NotEqual(default, row.Took);
    }

    [Fact]
    public async Task A_peer_that_never_answers_the_TLS_handshake_is_reported_at_the_timeout()
    {
        await using var silent = TestListener.Start(StaySilentAsync);

        EtcdEndpointHealth row = await TimeOutAsync(Endpoint(silent));

        Assert.Equal("no answer within 1800 s (TLS handshake)", row.Error);
        Assert.True(row.HasHandshakeTimedOut);
    }

    [Integration]
    [Fact]
    public async Task A_peer_that_is_silent_after_the_TLS_handshake_is_reported_at_the_timeout()
    {
        await using TestListener silent = Tls(StaySilentAsync);

        EtcdEndpointHealth row = await TimeOutAsync(Endpoint(silent));

        Assert.Equal("no answer within 1800 s", row.Error);
    }

    [Integration]
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Cancelling_ends_a_call_before_its_timeout(bool afterHandshake, bool listsMembers)
    {
        await using TestListener silent = afterHandshake ? Tls(StaySilentAsync) : TestListener.Start(StaySilentAsync);
        using var cancel = new CancellationTokenSource();
        Task call = listsMembers
            ? _client.ListMembersAsync(Endpoint(silent), _credentials, HangGuard.Never, cancel.Token)
            : _client.CheckAsync(Endpoint(silent), _credentials, HangGuard.Never, cancel.Token);
        await _isWaiting.Task.Guarded();

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call.Guarded());
    }

    [Fact]
    public async Task A_server_without_TLS_is_reported()
    {
        await using var plain = TestListener.Start(async (stream, stop) =>
            await stream.WriteAsync(Encoding.ASCII.GetBytes("HTTP/1.0 400 Bad Request\r\n\r\nClient sent no TLS\n"), stop));

        EtcdEndpointHealth row = await _client.CheckAsync(Endpoint(plain), _credentials).Guarded();

        Wording.Approve(row.Error);
    }

    [Fact]
    public async Task A_server_that_closes_the_connection_immediately_is_reported()
    {
        await using var closing = TestListener.Start((_, _) => Task.CompletedTask);

        EtcdEndpointHealth row = await _client.CheckAsync(Endpoint(closing), _credentials).Guarded();

        Wording.Approve(row.Error);
    }

    [Fact]
    public async Task A_connection_failure_from_another_host_includes_the_error_of_that_host()
    {
        EtcdEndpoint closed = new(new Uri("https://10.0.0.6:2379"), (host, port, _) =>
            throw new EtcdSshException(EtcdError.SshUnreachableFromJumpHost, $"{host}:{port}", "ubuntu@10.0.0.10", "Connection refused"));

        EtcdEndpointHealth row = await _client.CheckAsync(closed, _credentials).Guarded();

        Wording.Approve(row.Error);
    }

    [Fact]
    public async Task A_connection_attempt_that_hangs_is_reported_at_the_timeout()
    {
        EtcdEndpoint silent = new(new Uri("https://10.0.0.6:2379"), async (_, _, stop) =>
        {
            _isWaiting.SetResult();
            await Task.Delay(Timeout.Infinite, stop);
            return Stream.Null;
        });

        EtcdEndpointHealth row = await TimeOutAsync(silent);

        Assert.Equal("no answer within 1800 s (connecting to 10.0.0.6:2379)", row.Error);
    }

    [Integration]
    [Fact]
    public async Task A_connection_closed_after_the_handshake_is_reported_as_a_possible_certificate_refusal()
    {
        await using TestListener refusing = ClosingAfterHandshake();

        EtcdEndpointHealth row = await _client.CheckAsync(Endpoint(refusing), _credentials).Guarded();

        Wording.Approve(row.Error);
    }

    [Integration]
    [Fact]
    public async Task The_search_for_a_certificate_refusal_uses_the_same_clock_as_the_health_check()
    {
        await using TestListener refusing = ClosingAfterHandshake();
        EtcdEndpoint slow = new(new Uri("https://127.0.0.1:2379"), async (host, port, stop) =>
        {
            await Task.Delay(TimeSpan.FromSeconds(1.2), stop);
            return await refusing.DialAsync(host, port, stop);
        });

        EtcdEndpointHealth row = await _client.CheckAsync(slow, _credentials).Guarded();

        Assert.Contains("refused the client certificate", row.Error, StringComparison.Ordinal);
    }

    [Integration]
    [Fact]
    public async Task A_server_without_HTTP2_is_reported()
    {
        await using TestListener http1 = Tls((_, _) => Task.CompletedTask, alpn: false);

        EtcdEndpointHealth row = await _client.CheckAsync(Endpoint(http1), _credentials).Guarded();

        Wording.Approve(row.Error);
    }

    [Integration]
    [Fact]
    public async Task A_server_certificate_with_a_matching_common_name_but_no_SAN_is_rejected()
    {
        await using TestListener nameless = Tls((_, _) => Task.CompletedTask, hosts: null);

        EtcdEndpointHealth row = await _client.CheckAsync(Endpoint(nameless, "localhost"), _credentials).Guarded();

        Wording.Approve(row.Error);
    }

    [Theory]
    [InlineData(SocketError.HostUnreachable, "dial tcp [fd00::6]:2379: connect: no route to host")]
    [InlineData(SocketError.NetworkUnreachable, "dial tcp [fd00::6]:2379: connect: network is unreachable")]
    [InlineData(SocketError.TimedOut, "dial tcp [fd00::6]:2379: connect: connection timed out")]
    public void A_connection_failure_is_reported_in_the_wording_of_Go(SocketError error, string expected) =>
        Assert.Equal(expected, ConnectionFault.FromDial(new SocketException((int)error), "fd00::6", 2379).Message);

    [Fact]
    public void An_unknown_host_name_and_a_DNS_timeout_have_different_messages()
    {
        Assert.Equal(
            "lookup etcd-0: no such host",
            ConnectionFault.FromLookup(new SocketException((int)SocketError.HostNotFound), "etcd-0").Message);
        Assert.Equal(
            "no answer in time (looking up etcd-0)", ConnectionFault.FromLookup(new OperationCanceledException(), "etcd-0").Message);
    }

    [Theory]
    [InlineData("http://10.0.0.6:2379")]
    [InlineData("https://10.0.0.6:2379/health")]
    [InlineData("https://user@10.0.0.6:2379")]
    public void An_endpoint_URL_without_HTTPS_or_with_a_path_or_user_is_refused(string url)
    {
        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => new EtcdEndpoint(new Uri(url)));

        Assert.Equal("EtcdClientUrlInvalid", error.ErrorId);
    }

    [Fact]
    public void An_endpoint_is_written_as_etcdctl_writes_it()
    {
        Assert.Equal("https://10.0.0.6:2379", new EtcdEndpoint(new Uri("https://10.0.0.6:2379/")).ToString());
        Assert.Equal("https://[fd00::6]:2379", new EtcdEndpoint(new Uri("https://[fd00::6]:2379")).ToString());
        Assert.Equal("fd00::6", new EtcdEndpoint(new Uri("https://[fd00::6]:2379")).Host);
    }

    private static EtcdEndpoint Endpoint(TestListener listener, string host = "127.0.0.1") =>
        new(new Uri($"https://{host}:{listener.Address.Port}"), listener.DialAsync);

    private async Task StaySilentAsync(Stream stream, CancellationToken stop)
    {
        await stream.ReadExactlyAsync(new byte[1], stop);
        _isWaiting.TrySetResult();
        await stream.CopyToAsync(Stream.Null, stop);
    }

    private async Task<EtcdEndpointHealth> TimeOutAsync(EtcdEndpoint endpoint)
    {
        Task<EtcdEndpointHealth> check = _client.CheckAsync(endpoint, _credentials, HangGuard.Never);
        await _isWaiting.Task.Guarded();
        Assert.False(check.IsCompleted);
        _clock.Advance(HangGuard.Never);
        return await check.Guarded();
    }

    // SslStream sends an alert if it rejects a certificate. So this server accepts the certificate, and then disconnects.
    private TestListener ClosingAfterHandshake() => Tls((_, _) => Task.CompletedTask);

    private TestListener Tls(Func<SslStream, CancellationToken, Task> serve, bool alpn = true) => Tls(serve, ["127.0.0.1"], alpn);

    private TestListener Tls(Func<SslStream, CancellationToken, Task> serve, string[]? hosts, bool alpn = true)
    {
        (string pem, string key) = _ca.Issue("localhost", hosts);
        return TestListener.Start(async (stream, stop) =>
        {
            using var certificate = X509Certificate2.CreateFromPem(pem, key);
            await using var tls = new SslStream(stream);
            await tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificate = certificate,
                    ClientCertificateRequired = true,
                    ApplicationProtocols = alpn ? [SslApplicationProtocol.Http2] : [],
                    RemoteCertificateValidationCallback = (_, client, _, _) => client is not null,
                },
                stop);
            await serve(tls, stop);
        });
    }
}
