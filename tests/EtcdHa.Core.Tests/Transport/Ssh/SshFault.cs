using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>The fault to inject into one command.</summary>
internal sealed record SshFault
{
    /// <summary>The connection breaks after this many bytes of standard input. The host sees the end of its input.</summary>
    public int? BreakInputAt { get; init; }

    /// <summary>The host does not notice that the connection broke, so the command waits for more input.</summary>
    public bool IsUnnoticed { get; init; }

    /// <summary>The connection breaks after this many bytes of standard output. The command has already finished.</summary>
    public int? BreakOutputAt { get; init; }

    /// <summary>The host accepts the command and never responds.</summary>
    public bool Stalls { get; init; }

    /// <summary>The delay before the response.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Modifies the response, for example to add noise or drop the exit status.</summary>
    public Func<SshExecResult, SshExecResult> Answer { get; init; } = answer => answer;
}

/// <summary>
/// Injects faults into the connections to one host. The host is another transport, either scripted or real. Connections and commands are
/// numbered from 1. Commands are counted across all connections.
/// </summary>
internal sealed class FaultySshConnector(ISshTransport host) : ISshConnector
{
    private int _connections;
    private int _commands;

    public int Connections => _connections;

    public int Commands => _commands;

    /// <summary>Returns the exception for a connection number, or null to open the connection.</summary>
    public Func<int, Exception?> OnConnect { get; set; } = _ => null;

    /// <summary>Returns the fault for a command number, or null for none.</summary>
    public Func<int, SshFault?> OnCommand { get; set; } = _ => null;

    public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return OnConnect(Interlocked.Increment(ref _connections)) is { } error
            ? Task.FromException<ISshTransport>(error)
            : Task.FromResult<ISshTransport>(new Connection(this, host));
    }

    private sealed class Connection(FaultySshConnector owner, ISshTransport host) : ISshTransport
    {
        private bool _isBroken;

        public async Task<SshExecResult> ExecuteAsync(
            string command, ReadOnlyMemory<byte> standardInput, CancellationToken cancellationToken)
        {
            if (_isBroken)
            {
                throw Lost();
            }

            SshFault? fault = owner.OnCommand(Interlocked.Increment(ref owner._commands));
            if (fault is null)
            {
                return await host.ExecuteAsync(command, standardInput, cancellationToken);
            }

            await Task.Delay(fault.Stalls ? Timeout.InfiniteTimeSpan : fault.Delay, cancellationToken);
            if (fault.BreakInputAt is { } cut && cut < standardInput.Length)
            {
                _isBroken = true;
                if (host is LocalShellTransport local)
                {
                    Task running = local.ExecuteAsync(command, standardInput[..cut], !fault.IsUnnoticed, CancellationToken.None);
                    if (!fault.IsUnnoticed)
                    {
                        await running;
                    }
                }

                throw Lost();
            }

            SshExecResult answer = await host.ExecuteAsync(command, standardInput, cancellationToken);
            if (fault.BreakOutputAt is { } end)
            {
                _isBroken = true;
                answer = answer with { ExitStatus = null, Output = answer.Output[..Math.Min(end, answer.Output.Length)] };
            }

            return fault.Answer(answer);
        }

        public Task<SshExecResult> ExecuteDialogueAsync(string command, SshDialogue dialogue, CancellationToken cancellationToken)
            => BufferedDialogue.RunAsync(this, command, dialogue, cancellationToken);

        public Task<Stream> ConnectAsync(string host, int port, CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask DisposeAsync()
        {
            _isBroken = true;
            return ValueTask.CompletedTask;
        }

        private static EtcdSshException Lost() => new(EtcdError.SshConnectionLost, "fake");
    }
}
