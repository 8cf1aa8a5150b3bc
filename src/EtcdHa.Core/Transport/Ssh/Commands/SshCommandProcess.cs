using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using EtcdHa.Core.Transport.Ssh.SshNet;

#pragma warning disable RS0030 // The only place that starts a program.

namespace EtcdHa.Core.Transport.Ssh.Commands;

/// <summary>
/// A running command from ssh_config. The command may leave a daemon that holds its pipes, such as the master of ControlPersist. So this
/// class signals only the process itself, and never waits for the end of a pipe without a limit.
/// </summary>
internal sealed class SshCommandProcess : IDisposable
{
    private const int MaximumErrorBytes = 1000;
    private const int HangUpSignal = 1;

    // How long output that is already in a pipe may take to arrive.
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(1);

    // How long a process has to exit after SIGHUP.
    private static readonly TimeSpan ExitTime = TimeSpan.FromSeconds(1);

    private readonly SshCommand _command;
    private readonly Process _process;
    private readonly Task _readingErrors;
    private volatile byte[] _errors = [];
    private int _disposals;

    /// <exception cref="EtcdSshConfigException"><c>SshConfigCommandFailed</c>: the program cannot be started.</exception>
    public SshCommandProcess(SshCommand command)
    {
        _command = command;
        try
        {
            _process = Process.Start(StartInfoOf(command))!;
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException)
        {
            string reason = e is Win32Exception system ? Marshal.GetPInvokeErrorMessage(system.NativeErrorCode) : e.Message;
            throw new EtcdSshConfigException(
                e, EtcdError.SshConfigCommandFailed, command.Source, $"could not start '{command.Program}': {SshErrors.Clause(reason)}");
        }

        Input = _process.StandardInput.BaseStream;
        Output = _process.StandardOutput.BaseStream;
        Stream errors = _process.StandardError.BaseStream;
        _readingErrors = Blocking.Run(() => ReadToEnd(errors, KeepErrors));
        Exited = WaitForExitAsync();
    }

    public Stream Input { get; }

    /// <summary>The reader must close it, because closing a pipe does not interrupt a read on another thread.</summary>
    public Stream Output { get; }

    /// <summary>The exit code.</summary>
    public Task<int> Exited { get; }

    /// <summary>The end of the error output so far, as one line for the terminal.</summary>
    public string Errors
    {
        get
        {
            const StringSplitOptions NonEmpty = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
            IEnumerable<string> lines = Encoding.UTF8.GetString(_errors).Split('\n', NonEmpty).Select(line => line.TrimEnd('.'));
            return TerminalText.Line(string.Join("; ", lines), TerminalText.MaxSentence);
        }
    }

    /// <summary>Runs a command without input, and blocks until it exits.</summary>
    /// <param name="output">Receives the standard output in parts, on another thread; null to discard it.</param>
    /// <param name="isResult">Whether an exit code is an answer of the command, and not a failure.</param>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigCommandFailed</c>.</exception>
    public static int Run(
        SshCommand command, Action<byte[]>? output, Predicate<int> isResult, TimeSpan limit, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using SshCommandProcess process = new(command);
        process.Input.Dispose();
        Task reading = Blocking.Run(() => ReadToEnd(process.Output, output));
        if (!process.Exited.Wait(limit, cancellationToken))
        {
            throw process.Failure(FormattableString.Invariant($"did not finish within {limit.TotalSeconds} seconds"));
        }

        int exitCode = process.Exited.Result;
        if (!isResult(exitCode))
        {
            process._readingErrors.Wait(DrainTime, cancellationToken);
            throw process.Failure(FormattableString.Invariant($"exited with code {exitCode}"));
        }

        // As in ssh, output is complete only at its end. A part of it could lack a revocation.
        if (output is not null && !reading.Wait(limit, cancellationToken))
        {
            throw process.Failure("exited, but has left a process that keeps its output open");
        }

        return exitCode;
    }

    /// <summary>Waits briefly for the exit code and the rest of the error output. Never throws.</summary>
    public async Task SettleAsync()
    {
        await ((Task)Exited.WaitAsync(ExitTime)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _readingErrors.WaitAsync(DrainTime).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Signals the process at once, as ssh does, and kills it in the background if it does not exit.</summary>
    public void Dispose()
    {
        if (Interlocked.Increment(ref _disposals) > 1)
        {
            return;
        }

        if (OperatingSystem.IsWindows())
        {
            Kill();
        }
        else if (!_process.HasExited)
        {
            // Unlike SIGKILL, this lets a password prompt restore the terminal.
            _ = SendSignal(_process.Id, HangUpSignal);
        }

        _ = Task.Run(ReleaseAsync);
    }

    private static ProcessStartInfo StartInfoOf(SshCommand command)
    {
        ProcessStartInfo start = new(command.Program, command.Arguments);
        if (command.CommandTail is not null)
        {
            start = new(command.Program, command.CommandTail);
        }

        if (command.IgnoresInterrupt && OperatingSystem.IsWindows())
        {
            start.CreateNewProcessGroup = true;
        }
        else if (command.IgnoresInterrupt)
        {
            start = new("/bin/sh", ["-c", "trap '' INT; exec \"$@\"", "sh", command.Program, .. command.Arguments]);
        }

        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;

        // The console's encoding may have a byte order mark, which .NET would send to the program.
        start.StandardInputEncoding = Encoding.ASCII;
        return start;
    }

    private static void ReadToEnd(Stream pipe, Action<byte[]>? received)
    {
        using (pipe)
        {
            byte[] buffer = new byte[4096];
            for (int length = pipe.Read(buffer); length > 0; length = pipe.Read(buffer))
            {
                received?.Invoke(buffer[..length]);
            }
        }
    }

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SendSignal(int processId, int signal);

    private void KeepErrors(byte[] received) => _errors = [.. _errors.Concat(received).TakeLast(MaximumErrorBytes)];

    private EtcdSshConfigException Failure(string what)
        => new(EtcdError.SshConfigCommandFailed, _command.Source, Errors.Length > 0 ? $"{what}: {Errors}" : what);

    private async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().ConfigureAwait(false);
        return _process.ExitCode;
    }

    private async Task ReleaseAsync()
    {
        // The children of a script get no signal. They exit at the end of their input.
        _ = Blocking.Run(() => SshNetTransport.DisposeQuietly(Input));
        await ((Task)Exited.WaitAsync(ExitTime)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Kill();
        await Exited;
        _process.Dispose();
    }

    private void Kill()
    {
        try
        {
            _process.Kill();
        }
        catch (Win32Exception)
        {
            // The process is exiting, or runs as another user.
        }
    }
}
