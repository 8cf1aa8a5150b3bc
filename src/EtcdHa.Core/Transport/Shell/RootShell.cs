using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// A root shell that stays open for several scripts, because most take less time than starting a channel, a login shell and sudo. It
/// accepts scripts for five seconds, and exits after one idle second or a cancellation.
/// </summary>
/// <param name="marker">The marker of the first script, which also identifies the shell's process.</param>
[SuppressMessage("Design", "CA1001", Justification = "The CancellationTokenSource has no timer or wait handle to dispose of.")]
internal sealed class RootShell(ISshTransport transport, RemoteSudo sudo, string marker)
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);

    // One second below the shell's own limit, because the shell measures only whole seconds.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(4);

    private readonly long _madeAt = Stopwatch.GetTimestamp();
    private readonly SshDialogue _dialogue = new();
    private readonly CancellationTokenSource _abandoned = new();
    private Task<SshExecResult>? _command;
    private int _turns;

    public string Marker => marker;

    /// <summary>
    /// Whether the shell was closed because its first script's output was incomplete after one second. That can happen if the login shell
    /// discards standard error, or buffers all output until the command exits.
    /// </summary>
    public bool WasLate { get; private set; }

    /// <summary>Like <see cref="ISshTransport.ExecuteAsync"/>. Only one caller at a time may use the shell.</summary>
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
            // The script's inputs may be private keys.
            Array.Clear(lines);
        }
    }

    /// <summary>A script that is still running is allowed to finish.</summary>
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
