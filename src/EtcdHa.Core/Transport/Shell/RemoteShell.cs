using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>Runs scripts on a host, whatever its login shell is and prints, as the user who logged in or as root.</summary>
/// <param name="transport">The open connection; not disposed here.</param>
/// <param name="sudo">How scripts become root; null: <c>sudo -n</c> unless the login is root's.</param>
/// <param name="markerSource">Makes a run's marker: letters and digits that no output holds by chance. Null: 128 random bits.</param>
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

    /// <summary>Markers of the runs whose end is unknown, because the connection was lost: they may still go on.</summary>
    internal IReadOnlyCollection<string> Lost => _lost;

    /// <param name="cancellationToken">Stops it within 2 seconds, by SIGTERM; a script that must not stop half way is given none.</param>
    /// <returns>Exit code and output; an exit code other than 0 is not an error here.</returns>
    /// <exception cref="EtcdTimeoutException"><c>RemoteCommandTimeout</c>.</exception>
    /// <exception cref="EtcdSshException"><c>SshConnectionLost</c>: what the script did is unknown.</exception>
    /// <exception cref="EtcdSudoException">
    /// <c>SudoPasswordRequired</c>, <c>SudoPasswordWrong</c>, <c>SudoAccountRefused</c>, <c>SudoTerminalRequired</c>,
    /// <c>SudoNotAllowed</c>, <c>SudoNotUsed</c>, <c>SudoMissing</c>, <c>SudoFailed</c>: nothing ran.
    /// </exception>
    /// <exception cref="EtcdHostException"><c>RemoteShellUnavailable</c>, <c>RemoteToolMissing</c>, <c>RemoteScriptKilled</c>.</exception>
    public async Task<RemoteOutput> RunAsync(RemoteScript script, CancellationToken cancellationToken)
    {
        string marker = _markerSource();
        bool takesTurn = script is { AsRoot: true, ReadsInputItself: false } && SharesShells;
        RootShell? idle = takesTurn && _idle.TryPop(out RootShell? last) ? last : null;
        string[] markers = idle is null ? [marker] : [marker, idle.Marker];
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(script.Timeout);

        // The host is told at once, while the transport still lets go of the command: together they stay within the 2 seconds of Ctrl+C.
        Lazy<Task> stop = new(
            () => StopAsync(markers, script.AsRoot, cancellationToken.IsCancellationRequested ? script.OnCancelled : ""));
        using CancellationTokenRegistration told = timeout.Token.Register(() => _ = stop.Value);
        try
        {
            (RootShell? shell, SshExecResult result) = takesTurn
                ? await TakeTurnAsync(idle, script, marker, timeout.Token)
                : (null, await ExecuteAsync(script, script.AsRoot, marker, timeout.Token));

            // A shell that is being stopped would take the next script with it.
            if (shell is { WasLate: false } && told.Unregister() && !timeout.IsCancellationRequested)
            {
                _idle.Push(shell);
            }

            return Interpret(result, script, marker);
        }
        catch (OperationCanceledException e)
        {
            await stop.Value;
            cancellationToken.ThrowIfCancellationRequested();
            throw new EtcdTimeoutException(
                e, EtcdError.RemoteCommandTimeout, host, script.Step, script.Timeout.TotalSeconds)
            { Subject = host };
        }
        catch (EtcdSshException)
        {
            Array.ForEach(markers, _lost.Add);
            throw;
        }
    }

    /// <summary>Ends the shells of root's that wait for more.</summary>
    public void Close()
    {
        while (_idle.TryPop(out RootShell? shell))
        {
            shell.End();
        }
    }

    /// <summary>Ends what another connection left running on this host, and waits a few seconds for it to clean up.</summary>
    internal Task EndAsync(IEnumerable<string> markers, CancellationToken cancellationToken)
    {
        RemoteScript script = new("stop", RemoteShellProtocol.StopScript(markers, wait: true)) { AsRoot = CanStopAsRoot };
        return RunAsync(script, cancellationToken);
    }

    // Never behind a password: the user's other processes could write to a shell that waits, and be root without knowing it.
    private bool SharesShells => transport.CanConverse && !_sudo.GivesPassword && _lateShells < 2;

    // A password that has not been right yet is not tried a second time.
    private bool CanStopAsRoot => !_sudo.GivesPassword || _sudo.IsVerified;

    // What runs on the host is told to end, if the connection still serves. It is not waited for longer than the 2 seconds allow that
    // Ctrl+C may take, but not taken back either: a host that is slow to check a sudo password does it all the same.
    private async Task StopAsync(string[] markers, bool asRoot, string then)
    {
        string stop = RemoteShellProtocol.StopScript(markers);
        RemoteScript script = new("stop", then.Length == 0 ? stop : $"(\n{stop}) || :\n{then}");
        Task<SshExecResult> stopped = ExecuteAsync(script, asRoot && CanStopAsRoot, _markerSource(), CancellationToken.None);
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

    private async Task<SshExecResult> ExecuteAsync(RemoteScript script, bool asRoot, string marker, CancellationToken cancellationToken)
    {
        byte[]? password = asRoot && _sudo.GivesPassword ? _sudo.PasswordLine(host) : null;
        byte[] lines = RemoteShellProtocol.Encode(script, marker, password);
        try
        {
            return await transport.ExecuteAsync(RemoteShellProtocol.Command(asRoot ? _sudo : null, marker), lines, cancellationToken);
        }
        finally
        {
            // Inputs may be private keys.
            Array.Clear(lines);
            Array.Clear(password ?? []);
        }
    }

    private RemoteOutput Interpret(SshExecResult result, RemoteScript script, string marker)
    {
        if (!RemoteShellProtocol.HasBegun(result.Output.Span, marker))
        {
            throw NotBegun(result, script, marker);
        }

        _sudo.IsVerified |= script.AsRoot;

        int? code = RemoteShellProtocol.Decode(result.Output.Span, marker, out ReadOnlySpan<byte> output);
        if (code is null)
        {
            throw result.IsCut
                ? ConnectionLost()
                : new EtcdHostException(EtcdError.RemoteScriptKilled, host, script.Step, Ending(result)) { Subject = host };
        }

        RemoteShellProtocol.Decode(result.ErrorOutput.Span, marker, out ReadOnlySpan<byte> errorOutput);
        return new RemoteOutput(host, script.Step, code.Value, output.ToArray(), errorOutput.ToArray());
    }

    private EtcdHaException NotBegun(SshExecResult result, RemoteScript script, string marker)
    {
        if (result.IsCut)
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
            return new EtcdSudoException(EtcdError.SudoNotUsed, host) { Subject = host };
        }

        string said = RemoteText.LastLines(result.ErrorOutput.IsEmpty ? result.Output.Span : result.ErrorOutput.Span);
        string? missing = result.ExitStatus == RemoteShellProtocol.UnfitShell ? "sh with a built-in printf"
            : said.Contains(RemoteShellProtocol.UnfitProc, StringComparison.Ordinal) ? "a /proc in which root may open a user's files"
            : said.Contains("base64: ", StringComparison.Ordinal) ? "base64"
            : null;
        return missing is not null ? new EtcdHostException(EtcdError.RemoteToolMissing, host, missing) { Subject = host }
            : new EtcdHostException(EtcdError.RemoteShellUnavailable, host, script.Step, Ending(result), said) { Subject = host };
    }

    private static string Ending(SshExecResult result) => result.ExitSignal ?? "exit status " + result.ExitStatus;

    private EtcdSshException ConnectionLost() => new(EtcdError.SshConnectionLost, host) { Subject = host };
}
