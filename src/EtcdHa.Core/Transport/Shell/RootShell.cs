using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// A root shell that runs several scripts in sequence, because starting a channel, a login shell and sudo takes longer than most scripts
/// do. The shell ends one second after its last script, or when a script is stopped. The shell accepts scripts for at most five seconds.
/// </summary>
/// <param name="marker">The marker of the first script, which also identifies the shell's process.</param>
[SuppressMessage("Design", "CA1001", Justification = "Its token source has no timer and no wait handle.")]
internal sealed class RootShell(ISshTransport transport, RemoteSudo sudo, string marker)
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);

    // Shorter than the host's five-second limit, which is counted in whole seconds, so that the host never rejects a script that was sent.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(4);

    private readonly long _madeAt = Stopwatch.GetTimestamp();
    private readonly SshDialogue _dialogue = new();
    private readonly CancellationTokenSource _abandoned = new();
    private Task<SshExecResult>? _command;
    private int _turns;

    public string Marker => marker;

    /// <summary>
    /// Whether the shell was ended because its first response was incomplete after one second. Some login shells discard standard error, or
    /// buffer output until the command exits.
    /// </summary>
    public bool WasLate { get; private set; }

    /// <summary>Runs a script, like <see cref="ISshTransport.ExecuteAsync"/>. Only one caller at a time may use the shell.</summary>
    /// <returns>Null if the shell had already ended and the script did not run. Never null for the first script.</returns>
    public async Task<SshExecResult?> RunAsync(RemoteScript script, string scriptMarker, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        int turn = Interlocked.Increment(ref _turns);
        byte[] lines = RemoteShellProtocol.EncodeTurn(script, scriptMarker, isFirst: turn == 1);
        try
        {
            return await QueryAsync(turn, lines, scriptMarker, cancellationToken);
        }
        finally
        {
            // Inputs may be private keys.
            Array.Clear(lines);
        }
    }

    /// <summary>Ends the shell. A script that is still running is allowed to finish.</summary>
    public void End() => _dialogue.End();

    private async Task<SshExecResult?> QueryAsync(int turn, byte[] lines, string scriptMarker, CancellationToken cancellationToken)
    {
        if (turn > 1 && Stopwatch.GetElapsedTime(_madeAt) >= Lifetime)
        {
            End();
        }

        if (_dialogue.Send(lines, RemoteShellProtocol.Terminator(scriptMarker)) is not { } answered)
        {
            return null;
        }

        using CancellationTokenRegistration abandon = cancellationToken.Register(_abandoned.Cancel);
        _command ??= transport.ExecuteDialogueAsync(RemoteShellProtocol.Command(sudo, marker), _dialogue, _abandoned.Token);
        Task<Task> first = Task.WhenAny(answered, _command);
        if (turn == 1 && await Task.WhenAny(first, Task.Delay(Idle, CancellationToken.None)) != first)
        {
            WasLate = true;
            End();
        }

        if (await first == answered)
        {
            _ = EndWhenIdleAsync(turn, _command);
            return _dialogue.Result(0, null);
        }

        SshExecResult last = await _command;
        bool hadEnded = turn > 1 && !last.IsConnectionLost && !RemoteShellProtocol.HasStarted(last.Output.Span, scriptMarker);
        return hadEnded ? null : last;
    }

    private async Task EndWhenIdleAsync(int turn, Task command)
    {
        await Task.Delay(Idle);
        if (Volatile.Read(ref _turns) == turn)
        {
            End();
            await command.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
