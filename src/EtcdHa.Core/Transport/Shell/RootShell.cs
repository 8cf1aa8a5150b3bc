using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// A shell of root's that runs one script after the other: a channel, a login shell and a sudo take longer than most scripts do. It is
/// ended a second after its last script, and with one that is stopped. It takes scripts for five seconds at most.
/// </summary>
/// <param name="marker">Of its first script; it is found by it, too.</param>
[SuppressMessage("Design", "CA1001", Justification = "Its token source has no timer and no wait handle.")]
internal sealed class RootShell(ISshTransport transport, RemoteSudo sudo, string marker)
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);

    // Within what the host allows, which counts whole seconds: no script is sent in vain.
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(4);

    private readonly long _madeAt = Stopwatch.GetTimestamp();
    private readonly SshDialogue _dialogue = new();
    private readonly CancellationTokenSource _abandoned = new();
    private Task<SshExecResult>? _command;
    private int _turns;

    public string Marker => marker;

    /// <summary>True when its first answer was not whole within a second, and it was ended for that: a login shell may drop the error
    /// output, or hold output back until the command's end.</summary>
    public bool WasLate { get; private set; }

    /// <summary>As <see cref="ISshTransport.ExecuteAsync"/>, for one caller at a time.</summary>
    /// <returns>Null when the shell has ended, and nothing of the script ran; never for its first.</returns>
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

    /// <summary>A script that runs still comes to its end.</summary>
    public void End() => _dialogue.End();

    private async Task<SshExecResult?> QueryAsync(int turn, byte[] lines, string scriptMarker, CancellationToken cancellationToken)
    {
        if (turn > 1 && Stopwatch.GetElapsedTime(_madeAt) >= Life)
        {
            End();
        }

        if (_dialogue.Ask(lines, RemoteShellProtocol.LastWord(scriptMarker)) is not { } answered)
        {
            return null;
        }

        using CancellationTokenRegistration abandon = cancellationToken.Register(_abandoned.Cancel);
        _command ??= transport.ConverseAsync(RemoteShellProtocol.Command(sudo, marker), _dialogue, _abandoned.Token);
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
        bool hadEnded = turn > 1 && !last.IsCut && !RemoteShellProtocol.HasBegun(last.Output.Span, scriptMarker);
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
