using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.SshNet;
using Microsoft.Extensions.Logging;
using Renci.SshNet;

namespace EtcdHa.Core.Tests.Transport.Ssh.SshNet;

/// <summary>
/// sshd ends the whole connection when a message follows the client's SSH_MSG_CHANNEL_CLOSE. SSH.NET logs each message just before it
/// sends it, so a logger can hold a thread at the worst moment. The delays only widen the race: correct code passes with any timing.
/// </summary>
[Integration]
public sealed class ClosingChannelTests(SshdFixture fixture) : IClassFixture<SshdFixture>
{
    private const string Close = "SSH_MSG_CHANNEL_CLOSE";
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(300);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Input_that_ends_while_the_channel_closes_sends_no_EOF()
    {
        var dialogue = new SshDialogue();
        _ = dialogue.Send("line\n"u8.ToArray(), "never"u8.ToArray());
        var log = new SendLog((name, _) =>
        {
            if (name == Close)
            {
                dialogue.End();
            }

            Thread.Sleep(name is Close or "SSH_MSG_CHANNEL_EOF" ? Moment : TimeSpan.Zero);
        });
        await using SshNetTransport transport = await ConnectAsync(log);

        SshExecResult result = await transport.ExecuteDialogueAsync("read line; exit 3", dialogue, Token);

        Assert.Equal(3, result.ExitStatus);
        await AssertNothingFollowsCloseAsync(transport, log);
    }

    [Fact]
    public async Task Input_that_is_written_while_the_channel_closes_does_not_follow_the_close()
    {
        var log = new SendLog((name, sent) =>
        {
            if (name == "SSH_MSG_CHANNEL_DATA" && sent.Count(n => n == name) == 1)
            {
                WaitForClose(sent);
            }
        });
        await using SshNetTransport transport = await ConnectAsync(log);

        SshExecResult result = await transport.ExecuteAsync("head -c 1; exit 3", new byte[64 << 10], Token);

        Assert.Equal(3, result.ExitStatus);
        await AssertNothingFollowsCloseAsync(transport, log);
    }

    [Fact]
    public async Task A_command_that_exits_while_it_is_cancelled_gets_no_signal_after_the_close()
    {
        string flag = fixture.Sshd.PathOf("exit-now");
        var log = new SendLog((name, sent) =>
        {
            // The first request starts the command, and the second is the signal.
            if (name == "SSH_MSG_CHANNEL_REQUEST" && sent.Contains(name) && !File.Exists(flag))
            {
                File.WriteAllText(flag, "");
                WaitForClose(sent);
            }
        });
        await using SshNetTransport transport = await ConnectAsync(log);
        using CancellationTokenSource cancel = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var dialogue = new SshDialogue();
        Task started = dialogue.Send("x"u8.ToArray(), "up"u8.ToArray())!;
        Task running = transport.ExecuteDialogueAsync(
            $"echo up; echo up >&2; until [ -e {flag} ]; do sleep 0.05; done", dialogue, cancel.Token);
        await started.WaitAsync(Token);

        await cancel.CancelAsync();

        // The connection may be closed here, because the delay can exceed the time that a cancellation waits.
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        await Task.Delay(3 * Moment, Token);
        Assert.Empty(log.AfterClose);
    }

    private static void WaitForClose(IEnumerable<string> sent)
    {
        SpinWait.SpinUntil(() => sent.Contains(Close), 2 * Moment);
        Thread.Sleep(Moment);
    }

    private static async Task AssertNothingFollowsCloseAsync(SshNetTransport transport, SendLog log)
    {
        await Task.Delay(3 * Moment, Token);
        string[] late = log.AfterClose;
        Assert.Equal(0, (await transport.ExecuteAsync("true", ReadOnlyMemory<byte>.Empty, Token)).ExitStatus);
        Assert.Empty(late);
    }

    private async Task<SshNetTransport> ConnectAsync(SendLog log)
    {
        TestSshd sshd = fixture.Sshd;
        var key = new PrivateKeyAuthenticationMethod(sshd.UserName, new PrivateKeyFile(sshd.PathOf("user")));
        var client = new SshClient(new ConnectionInfo("127.0.0.1", sshd.Port, sshd.UserName, key) { LoggerFactory = log });
        await client.ConnectAsync(Token);
        return new(sshd.Target(), client, null, TimeProvider.System);
    }

    /// <param name="beforeSend">Runs on the sending thread, with the message's name and the channel messages sent so far.</param>
    private sealed class SendLog(Action<string, IEnumerable<string>> beforeSend) : ILoggerFactory, ILogger
    {
        private readonly ConcurrentQueue<string> _sent = new();

        public string[] AfterClose => [.. _sent.SkipWhile(name => name != Close).Skip(1)];

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (Regex.Match(formatter(state, exception), @"Sending message (SSH_MSG_CHANNEL_\w+)") is { Success: true } message)
            {
                beforeSend(message.Groups[1].Value, _sent);
                _sent.Enqueue(message.Groups[1].Value);
            }
        }

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
