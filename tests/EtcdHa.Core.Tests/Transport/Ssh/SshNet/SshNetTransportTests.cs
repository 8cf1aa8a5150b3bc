using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.SshNet;
using Microsoft.Extensions.Time.Testing;

namespace EtcdHa.Core.Tests.Transport.Ssh.SshNet;

/// <summary>Commands and forwards over an open connection, against a real sshd.</summary>
[Integration]
public sealed class SshNetTransportTests(SshdFixture fixture) : IClassFixture<SshdFixture>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_command_returns_both_output_streams_and_its_exit_status()
    {
        await using ISshTransport transport = await Connect();

        SshExecResult result = await transport.ExecuteAsync("cat; echo err >&2; exit 7", "in"u8.ToArray(), Token);

        Assert.Equal((7, null, "in", "err\n"), (result.ExitStatus, result.ExitSignal, Text(result.Output), Text(result.ErrorOutput)));
    }

    [Fact]
    public async Task A_command_killed_by_a_signal_returns_the_signal_name()
    {
        await using ISshTransport transport = await Connect();

        SshExecResult result = await transport.ExecuteAsync("kill -KILL $$", ReadOnlyMemory<byte>.Empty, Token);

        Assert.Equal((null, "KILL"), (result.ExitStatus, result.ExitSignal));
    }

    [Fact]
    public async Task Megabytes_of_input_and_output_are_transferred_concurrently()
    {
        await using ISshTransport transport = await Connect();
        byte[] data = RandomNumberGenerator.GetBytes(4 << 20);

        SshExecResult result = await transport.ExecuteAsync("tee /dev/stderr", data, Token);

        Assert.Equal(0, result.ExitStatus);
        Assert.True(result.Output.Span.SequenceEqual(data));
        Assert.True(result.ErrorOutput.Span.SequenceEqual(data));
    }

    [Fact]
    public async Task A_command_that_does_not_read_its_input_still_completes()
    {
        await using ISshTransport transport = await Connect();

        SshExecResult result = await transport.ExecuteAsync("exit 5", new byte[8 << 20], Token).Guarded();

        Assert.Equal(5, result.ExitStatus);
    }

    [Fact]
    public async Task Twenty_commands_share_one_connection()
    {
        await using ISshTransport transport = await Connect();

        SshExecResult[] results = await Task.WhenAll(Enumerable.Range(0, 20).Select(i =>
            transport.ExecuteAsync("cat; sleep 0.2", Encoding.ASCII.GetBytes("n" + i), Token)));

        Assert.Equal(Enumerable.Range(0, 20).Select(i => "n" + i), results.Select(result => Text(result.Output)));
    }

    [Fact]
    public async Task Endless_output_is_stopped_and_the_connection_stays_usable()
    {
        await using ISshTransport transport = await ConnectPatiently();

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(
            () => transport.ExecuteAsync("exec yes", ReadOnlyMemory<byte>.Empty, Token).Guarded());

        Assert.Equal("SshOutputTooLarge", error.ErrorId);
        Assert.Equal("ok\n", Text((await transport.ExecuteAsync("echo ok", ReadOnlyMemory<byte>.Empty, Token)).Output));
    }

    [Theory]
    [InlineData("exec sleep {0}")]
    [InlineData("sleep {0}; true")]
    [InlineData("trap '' TERM; sleep {0}; true")]
    public async Task Cancelling_a_command_returns_promptly_and_leaves_the_connection_usable(string command)
    {
        await using ISshTransport transport = await ConnectPatiently();
        string seconds = UniqueSeconds();
        using CancellationTokenSource cancel = new();

        // Input is sent only after the client has seen the channel open.
        Task<SshExecResult> running = transport.ExecuteAsync(
            "read -r line; " + command.Replace("{0}", seconds, StringComparison.Ordinal), "\n"u8.ToArray(), cancel.Token);
        await HangGuard.UntilAsync(() => Processes(seconds).Length > 0);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.Guarded());

        Assert.Equal("ok\n", Text((await transport.ExecuteAsync("echo ok", ReadOnlyMemory<byte>.Empty, Token)).Output));
        foreach (Process process in Processes(seconds))
        {
            process.Kill();
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cancelling_a_script_stops_its_processes_on_the_host(bool timeout)
    {
        Assert.SkipUnless(fixture.Sshd.UserName == "root", "needs root on the host");
        await using ISshTransport transport = await ConnectPatiently();
        RemoteShell shell = new(transport, "infra0");
        string seconds = UniqueSeconds();
        using CancellationTokenSource cancel = new();
        Task running = shell.RunAsync(
            new RemoteScript("wait", $"sleep {seconds}; true")
            {
                AsRoot = true,
                Timeout = timeout ? TimeSpan.FromSeconds(3) : HangGuard.Never,
            },
            cancel.Token);

        // On a slow machine the timeout can come before the process is seen.
        await HangGuard.UntilAsync(() => running.IsCompleted || Processes(seconds).Length > 0);

        if (timeout)
        {
            await Assert.ThrowsAsync<EtcdTimeoutException>(() => running.Guarded());
        }
        else
        {
            await cancel.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.Guarded());
        }

        await HangGuard.UntilAsync(() => Processes(seconds).Length == 0);
        Assert.Equal("ok\n", (await shell.RunAsync(new RemoteScript("echo", "echo ok"), Token)).Text);
    }

    [Fact]
    public async Task Cancelling_a_command_with_blocked_input_returns_promptly()
    {
        await using ISshTransport transport = await Connect();
        using CancellationTokenSource cancel = new(TimeSpan.FromMilliseconds(500));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => transport.ExecuteAsync(fixture.Sshd.Blocker, new byte[8 << 20], cancel.Token).Guarded());
    }

    [Fact]
    public async Task A_host_that_dies_during_a_command_fails_it_and_later_commands_with_SshConnectionLost()
    {
        await using TestSshd sshd = await TestSshd.StartAsync();
        await using ISshTransport transport = await new SshNetConnector().ConnectAsync(sshd.Target(), Token);
        Task<SshExecResult> running = transport.ExecuteAsync(sshd.Blocker, ReadOnlyMemory<byte>.Empty, Token);
        await Task.Delay(300, Token);

        sshd.Kill();
        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => running.Guarded());

        Assert.Equal("SshConnectionLost", error.ErrorId);
        EtcdSshException later =
            await Assert.ThrowsAsync<EtcdSshException>(() => transport.ExecuteAsync("true", ReadOnlyMemory<byte>.Empty, Token));
        Assert.Equal("SshConnectionLost", later.ErrorId);
    }

    [Fact]
    public async Task Cancelling_and_disposing_do_not_hang_on_a_frozen_host()
    {
        await using TestSshd sshd = await TestSshd.StartAsync();
        ISshTransport transport = await new SshNetConnector().ConnectAsync(sshd.Target(), Token);
        string session = Text((await transport.ExecuteAsync("echo $PPID", ReadOnlyMemory<byte>.Empty, Token)).Output).Trim();
        TestSshd.Run("/usr/bin/kill", "-STOP", session);
        try
        {
            using CancellationTokenSource cancel = new(TimeSpan.FromMilliseconds(300));
            await Assert.ThrowsAnyAsync<OperationCanceledException>(
                () => transport.ExecuteAsync("true", ReadOnlyMemory<byte>.Empty, cancel.Token).Guarded());

            await transport.DisposeAsync().AsTask().Guarded();
        }
        finally
        {
            TestSshd.Run("/usr/bin/kill", "-CONT", session);
        }
    }

    [Fact]
    public async Task Disposing_fails_running_commands_and_is_idempotent()
    {
        ISshTransport transport = await Connect();
        Task<SshExecResult> running = transport.ExecuteAsync(fixture.Sshd.Blocker, ReadOnlyMemory<byte>.Empty, Token);
        await Task.Delay(200, Token);

        await transport.DisposeAsync();
        await transport.DisposeAsync();

        EtcdSshException error = await Assert.ThrowsAsync<EtcdSshException>(() => running.Guarded());
        Assert.Equal("SshConnectionLost", error.ErrorId);
    }

    [Fact]
    public async Task A_forwarded_stream_carries_data_and_closes_the_remote_connection_when_disposed()
    {
        using TcpListener echo = new(IPAddress.Loopback, 0);
        echo.Start();
        Task served = Task.Run(async () =>
        {
            using TcpClient accepted = await echo.AcceptTcpClientAsync(Token);
            await accepted.GetStream().CopyToAsync(accepted.GetStream(), Token);
        }, Token);
        await using ISshTransport transport = await Connect();
        Stream stream = await transport.ConnectAsync("127.0.0.1", ((IPEndPoint)echo.LocalEndpoint).Port, Token);

        await stream.WriteAsync("hello"u8.ToArray(), Token);
        byte[] answer = new byte[5];
        await stream.ReadExactlyAsync(answer, Token);

        Assert.Equal("hello", Text(answer));
        await stream.DisposeAsync();
        await served.Guarded();
    }

    [Fact]
    public async Task A_framed_script_runs_through_a_real_login()
    {
        await using ISshTransport transport = await Connect();
        RemoteShell shell = new(transport, "infra0");

        RemoteOutput output = await shell.RunAsync(
            new RemoteScript("echo", "id -un; input") { AsRoot = fixture.Sshd.UserName == "root", Inputs = ["secret"u8.ToArray()] }, Token);

        Assert.Equal(fixture.Sshd.UserName + "\nsecret", output.ThrowIfFailed().Text);
    }

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private static string UniqueSeconds()
        => "600." + RandomNumberGenerator.GetInt32(int.MaxValue).ToString(CultureInfo.InvariantCulture);

    private static Process[] Processes(string argument) =>
        [.. Directory.EnumerateDirectories("/proc")
            .Where(
                path => int.TryParse(Path.GetFileName(path), out _)
                    && CommandLine(path) is { } line
                    && line.StartsWith("sleep\0" + argument, StringComparison.Ordinal))
            .Select(path => Process.GetProcessById(int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture)))];

    private static string? CommandLine(string path)
    {
        try
        {
            return File.ReadAllText(Path.Combine(path, "cmdline"));
        }
        catch (IOException)
        {
            return null;
        }
    }

    // The clock is frozen, so a channel that closes slowly does not cause the connection to be dropped.
    private Task<ISshTransport> ConnectPatiently()
        => new SshNetConnector { Clock = new FakeTimeProvider() }.ConnectAsync(fixture.Sshd.Target(), Token);

    private Task<ISshTransport> Connect() => new SshNetConnector().ConnectAsync(fixture.Sshd.Target(), Token);
}
