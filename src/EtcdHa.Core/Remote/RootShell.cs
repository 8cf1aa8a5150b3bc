using System.Diagnostics.CodeAnalysis;

namespace EtcdHa.Core.Remote;

/// <summary>
/// A shell of root's that runs one script after the other: a channel, a login shell and a sudo take longer than most scripts do. It ends
/// a second after its last script, so that no shell of root's waits on a host while an operator thinks, and with one that was stopped.
/// </summary>
/// <param name="marker">Of its first script; it is found by it, too.</param>
[SuppressMessage("Design", "CA1001", Justification = "Its token source has no timer and no wait handle.")]
internal sealed class RootShell(ISshTransport transport, RemoteSudo sudo, string marker)
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(1);

    private readonly SshDialogue _dialogue = new();
    private readonly CancellationTokenSource _abandoned = new();
    private Task<SshExecResult>? _command;
    private int _turns;

    public string Marker => marker;

    /// <summary>As <see cref="ISshTransport.ExecuteAsync"/>, for one caller at a time.</summary>
    /// <param name="lines">By <see cref="RemoteShellProtocol.EncodeTurn"/>.</param>
    /// <returns>Null when the shell has ended, and nothing of the script ran; never for its first.</returns>
    public async Task<SshExecResult?> RunAsync(byte[] lines, string scriptMarker, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        int turn = Interlocked.Increment(ref _turns);
        if (_dialogue.Ask(lines, RemoteShellProtocol.LastWord(scriptMarker)) is not { } answered)
        {
            return null;
        }

        using CancellationTokenRegistration abandon = cancellationToken.Register(_abandoned.Cancel);
        _command ??= transport.ConverseAsync(RemoteShellProtocol.Command(sudo, marker), _dialogue, _abandoned.Token);
        if (await Task.WhenAny(answered, _command) == answered)
        {
            _ = EndWhenIdleAsync(turn, _command);
            return _dialogue.Result(0, null);
        }

        SshExecResult last = await _command;
        bool hadEnded = turn > 1 && last is not { ExitStatus: null, ExitSignal: null }
            && !RemoteShellProtocol.HasBegun(last.Output.Span, scriptMarker);
        return hadEnded ? null : last;
    }

    /// <summary>A script that runs still comes to its end.</summary>
    public void End() => _dialogue.End();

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
