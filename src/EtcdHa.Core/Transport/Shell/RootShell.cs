using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// A root shell that stays open on a host to run several scripts. Reusing the shell saves time, because most scripts take less time than
/// starting an SSH channel, a login shell and sudo. The shell exits when it has been idle for one second, or when a script is cancelled.
/// The shell accepts new scripts only in the first five seconds after it starts.
/// </summary>
/// <param name="marker">A unique string that identifies the shell's first script. The same string identifies the shell's process on the
/// host.</param>
[SuppressMessage("Design", "CA1001", Justification = "The CancellationTokenSource has no timer or wait handle to dispose of.")]
internal sealed class RootShell(ISshTransport transport, RemoteSudo sudo, string marker)
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);

    // How long after its start a root shell may be reused for another script. The shell itself rejects new scripts five seconds after its
    // start. This value is one second lower, because the shell measures time only in whole seconds.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(4);

    private readonly long _madeAt = Stopwatch.GetTimestamp();
    private readonly SshDialogue _dialogue = new();
    private readonly CancellationTokenSource _abandoned = new();
    private Task<SshExecResult>? _command;
    private int _turns;

    public string Marker => marker;

    /// <summary>
    /// Whether EtcdHa closed this root shell because the complete output of the shell's first script did not arrive within one second. This
    /// can happen if the SSH user's login shell discards standard error, or buffers all output until the SSH command exits.
    /// </summary>
    public bool WasLate { get; private set; }

    /// <summary>
    /// Runs a script in this root shell, like <see cref="ISshTransport.ExecuteAsync"/>. Only one caller at a time may use the shell.
    /// </summary>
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
            // Clear the buffer, because the script's inputs may be private keys.
            Array.Clear(lines);
        }
    }

    /// <summary>Closes this root shell on the host. A script that is still running is allowed to finish.</summary>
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
