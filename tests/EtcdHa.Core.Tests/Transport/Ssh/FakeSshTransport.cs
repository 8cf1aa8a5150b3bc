using System.Text;
using System.Text.RegularExpressions;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>A command as it reached the host.</summary>
internal sealed record FakeCommand(string Command, byte[] StandardInput)
{
    /// <summary>The script's text; null when the command is not a framed script.</summary>
    public string? Script => Line(Frame + 1) is { } line ? Encoding.UTF8.GetString(line) : null;

    public IReadOnlyList<byte[]> Inputs => [.. Enumerable.Range(Frame + 2, Math.Max(0, Lines.Length - Frame - 2)).Select(i => Line(i)!)];

    public string Marker => Regex.Match(Encoding.UTF8.GetString(Line(Frame)!), @"begin\\n' (\w+)").Groups[1].Value;

    // With a sudo password, the sudo call and the password precede the frame.
    private int Frame => Line(0) is { } line && Encoding.UTF8.GetString(line).Contains("exec sudo", StringComparison.Ordinal) ? 2 : 0;

    private string[] Lines => Encoding.ASCII.GetString(StandardInput).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private byte[]? Line(int index) => index < Lines.Length ? Convert.FromBase64String(Lines[index]) : null;
}

/// <summary>
/// A transport that records every command and responds through a callback. A response may be late, truncated or noisy, or an exception.
/// </summary>
internal sealed class FakeSshTransport(Func<FakeCommand, CancellationToken, Task<SshExecResult>> answer) : ISshTransport
{
    private readonly List<FakeCommand> _commands = [];

    public IReadOnlyList<FakeCommand> Commands
    {
        get
        {
            lock (_commands)
            {
                return [.. _commands];
            }
        }
    }

    public bool IsDisposed { get; private set; }

    /// <summary>Answers each framed script with an exit code and text.</summary>
    public static FakeSshTransport Scripted(Func<FakeCommand, (int Code, string Output, string ErrorOutput)> answer) =>
        new((command, _) =>
        {
            (int code, string output, string error) = answer(command);
            return Task.FromResult(Framed(command, code, output, error));
        });

    /// <summary>A host that accepts the command and never responds.</summary>
    public static FakeSshTransport Stalled() => new(async (_, token) =>
    {
        await Task.Delay(Timeout.Infinite, token);
        throw new InvalidOperationException();
    });

    /// <summary>A connection that breaks as soon as a command is sent.</summary>
    public static FakeSshTransport Broken() => new((_, _) => throw new EtcdSshException(EtcdError.SshConnectionLost, "fake"));

    /// <summary>A framed response. <paramref name="noise"/> precedes it, like the output of login scripts.</summary>
    public static SshExecResult Framed(FakeCommand command, int code, string output, string errorOutput, string noise = "") => new(
        0,
        null,
        Encoding.UTF8.GetBytes($"{noise}{command.Marker} begin\n{output}\n{command.Marker} end {code}\n"),
        Encoding.UTF8.GetBytes($"{noise}{command.Marker} begin\n{errorOutput}\n{command.Marker} end {code}\n"));

    public async Task<SshExecResult> ExecuteAsync(string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(IsDisposed, this);
        FakeCommand received = new(command, standardInput.ToArray());
        lock (_commands)
        {
            _commands.Add(received);
        }

        return await answer(received, cancellationToken);
    }

    public Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return ValueTask.CompletedTask;
    }
}

/// <summary>Creates transports through a callback, and records the requested targets.</summary>
internal sealed class FakeSshConnector(Func<ResolvedSshTarget, ISshTransport> connect) : ISshConnector
{
    private readonly List<ResolvedSshTarget> _targets = [];

    public IReadOnlyList<ResolvedSshTarget> Targets
    {
        get
        {
            lock (_targets)
            {
                return [.. _targets];
            }
        }
    }

    public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_targets)
        {
            _targets.Add(target);
        }

        return Task.FromResult(connect(target));
    }
}
