using System.Globalization;
using System.Net.Sockets;
using System.Text;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh.SshNet;

/// <summary>The MaxStartups and MaxSessions limits of a real sshd.</summary>
[Integration]
[Soak]
public sealed class SshdLimitTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Commands_beyond_MaxSessions_wait_for_a_free_session(int sessions)
    {
        await using TestSshd sshd = await TestSshd.StartAsync($"MaxSessions {sessions}");
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(sshd.Target(), Token);

        SshExecResult[] results = await Task.WhenAll(Enumerable.Range(0, 6).Select(i =>
            transport.ExecuteAsync("cat; sleep 0.3", Encoding.ASCII.GetBytes("n" + i), Token)));

        Assert.Equal(Enumerable.Range(0, 6).Select(i => "n" + i), results.Select(result => Encoding.ASCII.GetString(result.Output.Span)));
        Assert.Equal(1, sshd.Logins);
    }

    [Fact]
    public async Task Sequential_commands_need_only_one_session()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("MaxSessions 1");
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(sshd.Target(), Token);
        for (int i = 0; i < 20; i++)
        {
            Assert.Equal(0, (await transport.ExecuteAsync("true", ReadOnlyMemory<byte>.Empty, Token)).ExitStatus);
        }
    }

    [Fact]
    public async Task MaxSessions_0_is_reported_and_the_connection_stays_open()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("MaxSessions 0");
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(sshd.Target(), Token);

        EtcdSshException error =
            await Assert.ThrowsAsync<EtcdSshException>(() => transport.ExecuteAsync("true", ReadOnlyMemory<byte>.Empty, Token));

        Assert.Equal("SshChannelRefused", error.ErrorId);
        Assert.True(transport.IsOpen);
    }

    [Fact]
    public async Task A_command_that_waits_for_a_session_can_be_cancelled()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("MaxSessions 1");
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(sshd.Target(), Token);
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task first = transport.ExecuteAsync($": > {sshd.PathOf("started")}; {sshd.Blocker}", ReadOnlyMemory<byte>.Empty, end.Token);
        await HangGuard.UntilAsync(() => File.Exists(sshd.PathOf("started")));
        using CancellationTokenSource limit = new(TimeSpan.FromMilliseconds(300));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => transport.ExecuteAsync("true", ReadOnlyMemory<byte>.Empty, limit.Token));

        Assert.False(first.IsCompleted);
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
    }

    [Fact]
    public async Task A_connection_dropped_by_MaxStartups_is_retried_until_it_succeeds()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("MaxStartups 2:100:2");
        using TcpClient one = new("127.0.0.1", sshd.Port);
        using TcpClient other = new("127.0.0.1", sshd.Port);
        await HangGuard.UntilAsync(() => one.Available > 0 && other.Available > 0);
        int pauses = 0;
        RetryingSshConnector connector = new(new SshNetConnector(), (_, token) =>
        {
            if (++pauses == 3)
            {
                one.Close();
            }

            return Task.Delay(200, token);
        });

        await using ISshTransport transport = await connector.ConnectAsync(sshd.Target(), Token);

        Assert.True(transport.IsOpen);
        Assert.InRange(pauses, 3, RetryingSshConnector.MaximumAttempts - 1);
    }

    [Fact]
    public async Task Ten_concurrent_clients_all_connect_despite_random_MaxStartups_drops()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("MaxStartups 2:50:3");
        ResolvedSshTarget target = sshd.Target();

        ISshTransport[] transports = await Task.WhenAll(
            Enumerable.Range(0, 10).Select(_ => new RetryingSshConnector(new SshNetConnector()).ConnectAsync(target, Token)));

        Assert.All(transports, transport => Assert.True(transport.IsOpen));
        await Task.WhenAll(transports.Select(transport => transport.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task A_host_that_keeps_closing_connections_is_reported_after_a_limited_number_of_attempts()
    {
        await using TestSshd sshd = await TestSshd.StartAsync("MaxStartups 1:100:1");
        using TcpClient occupying = new("127.0.0.1", sshd.Port);
        await HangGuard.UntilAsync(() => occupying.Available > 0);
        List<TimeSpan> pauses = [];
        RetryingSshConnector connector = new(new SshNetConnector(), (pause, _) =>
        {
            pauses.Add(pause);
            return Task.CompletedTask;
        });

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => connector.ConnectAsync(sshd.Target(), Token));

        Assert.Equal("SshConnectionClosed", error.ErrorId);
        Assert.Contains(string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{sshd.Port}"), error.Message, StringComparison.Ordinal);
        Assert.Equal(RetryingSshConnector.MaximumAttempts - 1, pauses.Count);
        Assert.All(pauses, pause => Assert.InRange(pause, TimeSpan.FromMilliseconds(50), RetryingSshConnector.MaximumPause));
        Assert.InRange(pauses.Sum(pause => pause.TotalSeconds), 6, 20);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("Exceeded MaxStartups\r\n", true)]
    [InlineData("SSH-2.0-OpenSSH_9.2\r\n", false)]
    public async Task Only_a_close_before_the_SSH_banner_is_reported_as_SshConnectionClosed(string banner, bool hungUp)
    {
        using StallingPeer peer = new(banner, close: true);
        await using TestSshd sshd = await TestSshd.StartAsync();
        ResolvedSshTarget target = sshd.Target() with { Port = peer.Port };

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => new SshNetConnector().ConnectAsync(target, Token));

        Assert.Equal(hungUp, error.ErrorId == "SshConnectionClosed");
    }

    [Theory]
    [InlineData("Not allowed at this time\r\n", "SshRateLimited", "PerSourcePenalties", false)]
    [InlineData("Not allowed at this time\r\n", "SshRateLimited", "PerSourcePenalties", true)]
    [InlineData("Exceeded MaxStartups\r\n", "SshConnectionClosed", "MaxStartups", false)]
    [InlineData("You are not welcome from 127.0.0.1.\nGo away", "SshConnectionClosed", "MaxStartups", false)]
    public async Task The_message_of_a_host_that_closes_the_connection_is_shown_with_the_sshd_limit(
        string banner, string errorId, string limit, bool jumps)
    {
        using StallingPeer peer = new(banner, close: true);
        await using TestSshd sshd = await TestSshd.StartAsync();
        ResolvedSshTarget target = sshd.Target() with { Port = peer.Port, JumpHosts = jumps ? [sshd.Target()] : [] };

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => new SshNetConnector().ConnectAsync(target, Token));

        Assert.Equal(errorId, error.ErrorId);
        Assert.Contains(": " + banner.Trim().Replace('\n', ' '), error.Message, StringComparison.Ordinal);
        Assert.Contains(limit, error.RecommendedAction, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rate_limited_connection_is_retried_a_few_times_with_long_pauses()
    {
        using StallingPeer peer = new("Not allowed at this time\r\n", close: true);
        ResolvedSshTarget target = new("127.0.0.1", peer.Port, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, HangGuard.Limit);
        List<TimeSpan> pauses = [];
        TestLog log = new();
        RetryingSshConnector connector = new(
            new SshNetConnector(),
            (pause, _) =>
            {
                pauses.Add(pause);
                return Task.CompletedTask;
            },
            log.Log);

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => connector.ConnectAsync(target, Token));

        Assert.Equal("SshRateLimited", error.ErrorId);
        Assert.InRange(pauses.Count, 1, 3);
        Assert.InRange(pauses.Sum(pause => pause.TotalSeconds), 22, 45);
        Assert.Contains("WARNING 127.0.0.1:", log.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SshAuthenticationFailed", "10.0.0.6")]
    [InlineData("SshHostUnreachable", "10.0.0.6")]
    [InlineData("SshConnectionClosed", "jump.example.com")]
    public async Task Permanent_errors_and_errors_of_a_jump_host_are_not_retried(string errorId, string subject)
    {
        int attempts = 0;
        ResolvedSshTarget target = new("10.0.0.6", 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(30));
        RetryingSshConnector connector = new(
            new FakeSshConnector(_ =>
            {
                attempts++;
                throw new EtcdSshException(Enum.Parse<EtcdError>(errorId), "10.0.0.6:22", "", "", "")
                {
                    Subject = subject == "10.0.0.6" ? target.ToString() : subject,
                };
            }),
            (_, _) => Task.CompletedTask);

        await Assert.ThrowsAsync<EtcdSshException>(() => connector.ConnectAsync(target, Token));

        Assert.Equal(1, attempts);
    }
}
