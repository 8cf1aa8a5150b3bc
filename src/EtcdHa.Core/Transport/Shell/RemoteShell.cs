using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// Runs scripts on a host as the SSH user or as root. The scripts work with any login shell, and text that the login shell prints does not
/// affect their output.
/// </summary>
/// <param name="transport">The open SSH connection. This class does not dispose of it.</param>
/// <param name="sudo">The sudo settings for scripts that run as root. If null, <c>sudo -n</c> is used, unless the SSH user is root.</param>
/// <param name="markerSource">A function that creates a unique marker of letters and digits for each script. The marker identifies the
/// script's process and delimits the script's output. If null, each marker is made from 128 random bits.</param>
internal sealed class RemoteShell(ISshTransport transport, string host, RemoteSudo? sudo = null, Func<string>? markerSource = null)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(700);

    private readonly RemoteSudo _sudo = sudo ?? new RemoteSudo();
    private readonly ConcurrentBag<string> _lost = [];
    private readonly ConcurrentStack<RootShell> _idle = [];
    private readonly Func<string> _markerSource = markerSource
        ?? (() => "EtcdHa" + Convert.ToHexString(RandomNumberGenerator.GetBytes(16)));
    private volatile int _lateShells;

    public string Host => host;

    /// <summary>
    /// Identifies the scripts that may still be running on the host because the SSH connection was lost before they finished. Each entry is
    /// a script's marker: a unique word in the script's process arguments.
    /// </summary>
    internal IReadOnlyCollection<string> OrphanedMarkers => _lost;

    /// <summary>Runs a script on the host.</summary>
    /// <param name="cancellationToken">When this token is cancelled, the script is stopped with SIGTERM within 2 seconds. Pass no token if
    /// the script must not be interrupted.</param>
    /// <returns>The script's exit code and output. A non-zero exit code does not cause an exception.</returns>
    /// <exception cref="EtcdTimeoutException"><c>RemoteCommandTimeout</c>: the script timed out.</exception>
    /// <exception cref="EtcdSshException"><c>SshConnectionLost</c>: the connection was lost, so the result of the script is
    /// unknown.</exception>
    /// <exception cref="EtcdSudoException">sudo failed, so the script did not run. The error is <c>SudoPasswordRequired</c>,
    /// <c>SudoPasswordIncorrect</c>, <c>SudoAccountRejected</c>, <c>SudoTerminalRequired</c>, <c>SudoNotAllowed</c>, <c>SudoDisabled</c>,
    /// <c>SudoNotFound</c> or <c>SudoFailed</c>.</exception>
    /// <exception cref="EtcdHostException">The host has no usable shell (<c>RemoteShellUnavailable</c>), a required program is missing
    /// (<c>RemoteToolNotFound</c>), or the script was killed (<c>RemoteScriptKilled</c>).</exception>
    public async Task<RemoteOutput> RunAsync(RemoteScript script, CancellationToken cancellationToken)
    {
        string marker = _markerSource();
        bool takesTurn = script is { AsRoot: true, Stream: null } && SharesShells;
        RootShell? idle = takesTurn && _idle.TryPop(out RootShell? last) ? last : null;
        string[] markers = idle is null ? [marker] : [marker, idle.Marker];
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(script.Timeout);
        StreamTransfer? transfer = script.Stream is { } stream ? new(stream, timeout, script.Timeout) : null;

        // On cancellation or timeout, stop the remote script and close the SSH channel in parallel. A cmdlet must end within 2 seconds of
        // Ctrl+C, and doing these two things in sequence could take longer.
        Lazy<Task> stop = new(
            () => StopAsync(markers, script.AsRoot, cancellationToken.IsCancellationRequested ? script.OnCancelled : ""));
        using CancellationTokenRegistration stopOnTimeout = timeout.Token.Register(() => _ = stop.Value);
        try
        {
            (RootShell? shell, SshExecResult result) = takesTurn
                ? await TakeTurnAsync(idle, script, marker, timeout.Token)
                : (null, await ExecuteAsync(script, script.AsRoot, marker, transfer, timeout.Token));

            // Do not reuse the root shell if its last script was cancelled or timed out. The signal that is sent to stop that script could
            // also kill the shell's next script.
            if (shell is { WasLate: false } && stopOnTimeout.Unregister() && !timeout.IsCancellationRequested)
            {
                _idle.Push(shell);
            }

            RemoteOutput output = Interpret(result, script, marker);
            return transfer?.Finish(output) ?? output;
        }
        catch (OperationCanceledException e)
        {
            await stop.Value;
            cancellationToken.ThrowIfCancellationRequested();
            transfer?.ThrowIfFailed();
            throw new EtcdTimeoutException(
                e, EtcdError.RemoteCommandTimeout, host, script.Step, script.Timeout.TotalSeconds)
            { Subject = host };
        }
        catch (EtcdSshException)
        {
            Array.ForEach(markers, _lost.Add);
            throw;
        }
        finally
        {
            transfer?.Close();
        }
    }

    /// <summary>Closes the root shells that were kept open on the host for reuse.</summary>
    public void Close()
    {
        while (_idle.TryPop(out RootShell? shell))
        {
            shell.End();
        }
    }

    /// <summary>
    /// Stops the scripts that an earlier SSH connection left running on this host. Waits a few seconds for those scripts to clean up and
    /// exit.
    /// </summary>
    internal Task EndAsync(IEnumerable<string> markers, CancellationToken cancellationToken)
    {
        RemoteScript script = new("stop", RemoteShellProtocol.StopScript(markers, wait: true)) { AsRoot = CanStopAsRoot };
        return RunAsync(script, cancellationToken);
    }

    // Never keep a root shell open if sudo needs a password: the user's other processes could write to the idle shell and gain root without
    // the password.
    private bool SharesShells => transport.SupportsDialogue && !_sudo.SendsPassword && _lateShells < 2;

    // Whether sudo may be used to stop a remote script that runs as root. If sudo needs a password, the value is false until sudo has
    // accepted that password once. This avoids sending a wrong password to the host a second time.
    private bool CanStopAsRoot => !_sudo.SendsPassword || _sudo.IsVerified;

    // Sends a stop signal to the given remote scripts, if the SSH connection still works. The method waits only briefly, because a cmdlet
    // must end within 2 seconds of Ctrl+C. If sending takes longer, for example because sudo is checking the password, it continues in the
    // background.
    private async Task StopAsync(string[] markers, bool asRoot, string then)
    {
        string stop = RemoteShellProtocol.StopScript(markers);
        RemoteScript script = new("stop", then.Length == 0 ? stop : $"(\n{stop}) || :\n{then}");
        Task<SshExecResult> stopped = ExecuteAsync(script, asRoot && CanStopAsRoot, _markerSource(), null, CancellationToken.None);
        await ((Task)stopped.WaitAsync(StopTimeout)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ = stopped.ContinueWith(
            task => task.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
    }

    private async Task<(RootShell, SshExecResult)> TakeTurnAsync(
        RootShell? idle, RemoteScript script, string marker, CancellationToken cancellationToken)
    {
        RootShell shell = idle ?? new(transport, _sudo, marker);
        SshExecResult? result = await shell.RunAsync(script, marker, cancellationToken);
        _lateShells = shell.WasLate ? _lateShells + 1 : 0;
        return result is null ? await TakeTurnAsync(null, script, marker, cancellationToken) : (shell, result);
    }

    private async Task<SshExecResult> ExecuteAsync(
        RemoteScript script, bool asRoot, string marker, StreamTransfer? transfer, CancellationToken cancellationToken)
    {
        byte[]? password = asRoot && _sudo.SendsPassword ? _sudo.PasswordLine(host) : null;
        byte[] lines = RemoteShellProtocol.Encode(script, marker, password);
        try
        {
            string command = RemoteShellProtocol.Command(asRoot ? _sudo : null, marker);
            return await (transfer is null
                ? transport.ExecuteAsync(command, lines, cancellationToken)
                : transport.ExecuteDialogueAsync(command, transfer.Dialogue(lines, marker), cancellationToken));
        }
        finally
        {
            // Clear the buffer, because the script's inputs may be private keys.
            Array.Clear(lines);
            Array.Clear(password ?? []);
        }
    }

    private RemoteOutput Interpret(SshExecResult result, RemoteScript script, string marker)
    {
        if (!RemoteShellProtocol.HasStarted(result.Output.Span, marker))
        {
            throw NotStartedError(result, script, marker);
        }

        _sudo.IsVerified |= script.AsRoot;

        int? code = RemoteShellProtocol.Decode(result.Output.Span, marker, out ReadOnlySpan<byte> output);
        if (code is null)
        {
            throw result.IsConnectionLost
                ? ConnectionLost()
                : new EtcdHostException(EtcdError.RemoteScriptKilled, host, script.Step, Ending(result)) { Subject = host };
        }

        RemoteShellProtocol.Decode(result.ErrorOutput.Span, marker, out ReadOnlySpan<byte> errorOutput);
        return new RemoteOutput(host, script.Step, code.Value, output.ToArray(), errorOutput.ToArray());
    }

    private EtcdHaException NotStartedError(SshExecResult result, RemoteScript script, string marker)
    {
        if (result.IsConnectionLost)
        {
            return ConnectionLost();
        }

        if (script.AsRoot && SudoRefusal.Recognize(result.ErrorOutput.Span, host, marker) is { } refusal)
        {
            _sudo.IsVerified = false;
            return refusal;
        }

        if (result.ExitStatus == RemoteShellProtocol.NotRoot && script.AsRoot && _sudo.Mode == EtcdSudoMode.None)
        {
            return new EtcdSudoException(EtcdError.SudoDisabled, host) { Subject = host };
        }

        string errorText = RemoteText.LastLines(result.ErrorOutput.IsEmpty ? result.Output.Span : result.ErrorOutput.Span);
        string? missing = result.ExitStatus == RemoteShellProtocol.UnsupportedShell ? "sh with a built-in printf"
            : errorText.Contains(RemoteShellProtocol.ProcInputUnavailable, StringComparison.Ordinal)
                ? "a /proc file system that lets root access the open files of another user's process"
            : errorText.Contains("base64: ", StringComparison.Ordinal) ? "base64"
            : null;
        return missing is not null ? new EtcdHostException(EtcdError.RemoteToolNotFound, host, missing) { Subject = host }
            : new EtcdHostException(EtcdError.RemoteShellUnavailable, host, script.Step, Ending(result), errorText) { Subject = host };
    }

    private static string Ending(SshExecResult result) => result.ExitSignal ?? "exit status " + result.ExitStatus;

    private EtcdSshException ConnectionLost() => new(EtcdError.SshConnectionLost, host) { Subject = host };
}
