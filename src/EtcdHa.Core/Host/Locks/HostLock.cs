using System.Text;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// A lock on one host, which prevents other EtcdHa commands from changing that host. A command acquires the lock as part of its first
/// script that changes the host. Each later script first checks that the command still holds the lock. Between scripts, a heartbeat renews
/// the lock, which would otherwise expire. The command releases the lock when it ends.
/// </summary>
/// <param name="shell">Returns the current remote shell on the host. The shell is replaced after a dropped SSH connection.</param>
internal sealed class HostLock(Func<RemoteShell> shell, HostRun run) : IAsyncDisposable
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(5);

    // The timeout for releasing the lock on a host. The value is generous so that the release also succeeds on a busy host. An unreleased
    // lock would block the next command. After Ctrl+C, a shorter timeout applies.
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(20);

    private CancellationTokenSource _ending = new();
    private Task _heartbeat = Task.CompletedTask;
    private CancellationToken _callerToken;
    private bool _isHeld;
    private bool _mayBeHeld;
    private string? _seen;

    public bool IsHeld => _isHeld;

    /// <summary>
    /// Remembers the value of the host's change counter. The counter increases whenever EtcdHa changes the host. Before the current command
    /// changes the host, it compares the counter with the remembered value, to detect changes by other commands. Only the first call of
    /// this method stores a value, because the command's plan may be based on its first inspection of the host.
    /// </summary>
    public void RecordChangeCounter(RemoteAnswer facts) => _seen ??= facts.Value("changes");

    /// <summary>Acquires the lock on the host. If this command already acquired the lock, checks that the command still holds it.</summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>, <c>HostLockLost</c>, <c>HostStepStillRunning</c>.</exception>
    public async Task<RemoteOutput> AcquireAsync(CancellationToken cancellationToken)
        => (await RunAsync(new RemoteScript("acquire the lock", HostLockScript.Acquire(run, _isHeld)), cancellationToken)).ThrowIfFailed();

    /// <summary>Runs a script that changes the host, while this command holds the host's lock.</summary>
    /// <param name="stages">The directories in which the script creates temporary files.</param>
    /// <exception cref="EtcdLockException">The script did not run, and nothing was changed. The error ID is HostLocked, HostLockLost,
    /// HostChangedConcurrently or HostStepStillRunning.</exception>
    public Task<RemoteOutput> ChangeAsync(RemoteScript script, IEnumerable<string> stages, CancellationToken cancellationToken)
        => RunAsync(script with { Text = HostLockScript.Wrap(run, _isHeld, _seen, script.Step, stages, script.Text) }, cancellationToken);

    /// <summary>
    /// Warns that an earlier EtcdHa command was interrupted on the host, and removes that command's temporary files. Call this method only
    /// if the current command has nothing to change on the host. A command that changes the host does this cleanup automatically when it
    /// acquires the host's lock.
    /// </summary>
    /// <param name="openRun">The ID of the earlier command. The host's journal lists that command as unfinished.</param>
    public async Task CleanUpInterruptedRunAsync(string openRun, CancellationToken cancellationToken)
    {
        if (!_isHeld && openRun != run.Identity.RunId)
        {
            try
            {
                await AcquireAsync(cancellationToken);
            }
            catch (EtcdLockException)
            {
                // An earlier command appeared to have been interrupted. However, it still holds the host's lock, so it is still running. Do
                // not delete that command's temporary files, because it will delete them itself.
            }
        }
    }

    /// <summary>Releases this command's lock on the host. If the host is unreachable, the lock stays in place until it expires.</summary>
    public async Task ReleaseAsync()
    {
        await _ending.CancelAsync();
        await _heartbeat.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_mayBeHeld)
        {
            _mayBeHeld = _isHeld = false;
            RemoteScript release = Script("release the lock", HostLockScript.Release(run)) with
            {
                Timeout = _callerToken.IsCancellationRequested ? ShortTimeout : ReleaseTimeout,
            };
            Task released = shell().RunAsync(release, CancellationToken.None);
            await released.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _ending.Dispose();
        _ending = new CancellationTokenSource();
    }

    public async ValueTask DisposeAsync()
    {
        await ReleaseAsync();
        _ending.Dispose();
    }

    private static RemoteScript Script(string step, string text) => new(step, text) { AsRoot = true, Timeout = ShortTimeout };

    private async Task<RemoteOutput> RunAsync(RemoteScript script, CancellationToken cancellationToken)
    {
        _mayBeHeld = true;
        _callerToken = cancellationToken;
        RemoteOutput output = await shell().RunAsync(
            script with { AsRoot = true, OnCancelled = HostLockScript.Release(run) }, cancellationToken);
        if (OwnOutput(output) is { } own)
        {
            _isHeld = true;
            if (_heartbeat.IsCompleted)
            {
                _heartbeat = HeartbeatAsync(_ending.Token);
            }

            if (RunJournalReader.Earlier(output.Answer) is { } earlier)
            {
                run.Log.Warning(RunText.Interrupted(earlier));
            }

            return own;
        }

        _mayBeHeld = _isHeld = false;
        _seen = null;
        if (RunText.Refusal(output) is { } refusal)
        {
            throw refusal;
        }

        output.ThrowIfNotWritten();
        throw output.Answer.Unreadable();
    }

    // Returns only a remote script's own output, without the output of the locking code that runs before the script. The locking code
    // acquires the host's lock, writes the journal, and finally prints a marker line. If the marker line is missing, the script never
    // started, and this method returns null.
    private static RemoteOutput? OwnOutput(RemoteOutput output)
    {
        ReadOnlySpan<byte> line = Encoding.ASCII.GetBytes(HostLockScript.StartMarker + "\n");
        ReadOnlySpan<byte> all = output.Output.Span;
        int start = all.StartsWith(line) ? 0 : all.IndexOf(Encoding.ASCII.GetBytes("\n" + HostLockScript.StartMarker + "\n")) + 1;
        return start == 0 && !all.StartsWith(line) ? null : output with { Output = output.Output[(start + line.Length)..] };
    }

    // Periodically renews the lock on the host. A failed renewal is not an error, because the next script that changes the host checks
    // whether the lock is still held.
    private async Task HeartbeatAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(run.Times.Heartbeat);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            try
            {
                // Let the script that renews the host's lock run to its end, even after a cancellation. A canceled script takes time to
                // stop, so it could still be running when another script releases the lock.
                await shell().RunAsync(Script("renew the lock", HostLockScript.Heartbeat(run)), CancellationToken.None);
            }
            catch (EtcdSudoException e)
            {
                // sudo failed on the host, so stop renewing the host's lock and let it expire. Renewing or releasing the lock needs sudo
                // again, and repeated sudo failures could lock the user's account.
                run.Log.Verbose($"{shell().Host}: stopped sending lock heartbeats: {e.Message}");
                _mayBeHeld = false;
                return;
            }
            catch (EtcdHaException)
            {
                run.Log.Verbose($"{shell().Host}: the host did not respond to the heartbeat that renews EtcdHa's lock on the host.");
            }
        }
    }
}
