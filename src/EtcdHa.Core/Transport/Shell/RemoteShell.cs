using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// Runs scripts on a host as the SSH user or as root. Any login shell works, and text that it prints does not affect the output. The rest
/// of this folder has the scripts' wire format, sudo, quoting, and the parsing of their output.
/// </summary>
/// <param name="transport">This class does not dispose of it.</param>
/// <param name="sudo">If null, <c>sudo -n</c> is used unless the SSH user is root.</param>
/// <param name="markerSource">Creates each script's marker: a unique word of letters and digits that identifies its process and delimits
/// its output. If null, a marker has 128 random bits.</param>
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

    private string SudoName => $"sudo on {host}";

    /// <summary>The markers of the scripts that may still be running because the connection was lost before they finished.</summary>
    internal IReadOnlyCollection<string> OrphanedMarkers => _lost;

    /// <summary>A non-zero exit code does not throw.</summary>
    /// <param name="cancellationToken">Stops the script with SIGTERM within 2 seconds. Pass no token if the script must not be
    /// interrupted.</param>
    /// <exception cref="EtcdTimeoutException"><c>RemoteCommandTimeout</c>.</exception>
    /// <exception cref="EtcdSshException"><c>SshConnectionLost</c>: the script's result is unknown.</exception>
    /// <exception cref="EtcdSudoException">The script did not run: <c>SudoPasswordRequired</c>, <c>SudoPasswordIncorrect</c>,
    /// <c>SudoAccountRejected</c>, <c>SudoTerminalRequired</c>, <c>SudoNotAllowed</c>, <c>SudoDisabled</c>, <c>SudoNotFound</c>,
    /// <c>SudoFailed</c>, <c>SudoPasswordWithheld</c>.</exception>
    /// <exception cref="EtcdHostException"><c>RemoteShellUnavailable</c>, <c>RemoteToolNotFound</c>, <c>RemoteScriptKilled</c>.</exception>
    public async Task<RemoteOutput> RunAsync(RemoteScript script, CancellationToken cancellationToken)
    {
        if (script.AsRoot && _sudo is { Trial: { } trial, IsVerified: false, SendsPassword: true })
        {
            await TryPasswordAsync(trial, script, cancellationToken);
        }

        return await RunNowAsync(script, cancellationToken);
    }

    // The password is tried with an empty script, so that the other hosts do not wait for a long one.
    private async Task TryPasswordAsync(PasswordTrial trial, RemoteScript script, CancellationToken cancellationToken)
    {
        using IDisposable? turn = await trial.TakeTurnAsync(cancellationToken);
        if (_sudo.IsVerified)
        {
            return;
        }

        string? rejectedBy = trial.RejectionFor(SudoName);
        if (rejectedBy == SudoName)
        {
            _sudo.Rejection ??= new EtcdSudoException(EtcdError.SudoPasswordIncorrect, host);
        }
        else if (rejectedBy is not null)
        {
            _sudo.WithheldFor = rejectedBy;
        }
        else if (!trial.IsAccepted)
        {
            await RunNowAsync(new RemoteScript(script.Step, ":") { AsRoot = true, Timeout = script.Timeout }, cancellationToken);
        }
    }

    private async Task<RemoteOutput> RunNowAsync(RemoteScript script, CancellationToken cancellationToken)
    {
        if (script.AsRoot && _sudo.Rejection is { } rejection)
        {
            throw rejection;
        }

        string marker = _markerSource();
        bool takesTurn = script is { AsRoot: true, Stream: null } && SharesShells;
        RootShell? idle = takesTurn && _idle.TryPop(out RootShell? last) ? last : null;
        string[] markers = idle is null ? [marker] : [marker, idle.Marker];
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(script.Timeout);
        StreamTransfer? transfer = script.Stream is { } stream ? new(stream, timeout, script.Timeout) : null;

        // Stop the script and close the channel in parallel, because a cmdlet must end within 2 seconds of Ctrl+C.
        Lazy<Task> stop = new(
            () => StopAsync(markers, script.AsRoot, cancellationToken.IsCancellationRequested ? script.OnCancelled : ""));
        using CancellationTokenRegistration stopOnTimeout = timeout.Token.Register(() => _ = stop.Value);
        try
        {
            RootShell? shell = null;
            SshExecResult result;
            if (takesTurn)
            {
                (shell, result) = await TakeTurnAsync(idle, script, marker, timeout.Token);
            }
            else
            {
                result = await ExecuteAsync(script, script.AsRoot, marker, transfer, timeout.Token);
            }

            // Do not reuse a shell after a cancellation or a timeout. The signal for that script could kill the next one.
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
            throw new EtcdTimeoutException(e, EtcdError.RemoteCommandTimeout, host, script.Step, script.Timeout.TotalSeconds)
            {
                Subject = host,
            };
        }
        catch (EtcdSshException)
        {
            foreach (string lost in markers)
            {
                _lost.Add(lost);
            }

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

    /// <summary>Stops the scripts that an earlier connection left running, and waits a few seconds for them to clean up and exit.</summary>
    internal Task EndAsync(IEnumerable<string> markers, CancellationToken cancellationToken)
    {
        RemoteScript script = new("stop", RemoteShellProtocol.StopScript(markers, wait: true)) { AsRoot = CanStopAsRoot };
        return RunAsync(script, cancellationToken);
    }

    // Never keep a root shell open if sudo needs a password: the user's other processes could write to the idle shell and gain root without
    // the password.
    private bool SharesShells => transport.SupportsDialogue && !_sudo.SendsPassword && _lateShells < 2;

    // A password is used to stop a script only after sudo has accepted it, so that a wrong one is never sent twice.
    private bool CanStopAsRoot => !_sudo.SendsPassword || _sudo.IsVerified;

    // Waits only briefly, because a cmdlet must end within 2 seconds of Ctrl+C. If sending the signal takes longer, for example while sudo
    // checks the password, it continues in the background.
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
            // The script's inputs may be private keys.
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

        // A host whose sudo does not ask says nothing about the password.
        if (result.ErrorOutput.Span.IndexOf(Encoding.ASCII.GetBytes(marker + RemoteShellProtocol.PasswordAccepted)) >= 0)
        {
            _sudo.Trial?.Accept();
        }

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
            if (refusal.Id == EtcdError.SudoPasswordIncorrect)
            {
                _sudo.Rejection = refusal;
                _sudo.Trial?.Reject(SudoName);
            }

            if (refusal.Id == EtcdError.SudoPasswordRequired && _sudo.WithheldFor is { } other)
            {
                _sudo.Rejection = new EtcdSudoException(EtcdError.SudoPasswordWithheld, host, other);
                return _sudo.Rejection;
            }

            return refusal;
        }

        if (result.ExitStatus == RemoteShellProtocol.NotRoot && script.AsRoot && _sudo.Mode == EtcdSudoMode.None)
        {
            return new EtcdSudoException(EtcdError.SudoDisabled, host) { Subject = host };
        }

        string errorText = RemoteText.LastLines(result.ErrorOutput.IsEmpty ? result.Output.Span : result.ErrorOutput.Span);
        if (MissingTool(result, errorText) is { } missing)
        {
            return new EtcdHostException(EtcdError.RemoteToolNotFound, host, missing) { Subject = host };
        }

        return new EtcdHostException(EtcdError.RemoteShellUnavailable, host, script.Step, Ending(result), errorText) { Subject = host };
    }

    private static string? MissingTool(SshExecResult result, string errorText)
    {
        if (result.ExitStatus == RemoteShellProtocol.UnsupportedShell)
        {
            return "sh with a built-in printf";
        }

        if (errorText.Contains(RemoteShellProtocol.ProcInputUnavailable, StringComparison.Ordinal))
        {
            return "a /proc file system that lets root access the open files of another user's process";
        }

        return errorText.Contains("base64: ", StringComparison.Ordinal) ? "base64" : null;
    }

    private static string Ending(SshExecResult result) => result.ExitSignal ?? "exit status " + result.ExitStatus;

    private EtcdSshException ConnectionLost() => new(EtcdError.SshConnectionLost, host) { Subject = host };
}
