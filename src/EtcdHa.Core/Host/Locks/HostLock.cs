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

    /// <summary>
    /// Remembers the host's change counter, a number that increases whenever EtcdHa changes the host. Before this command changes the host,
    /// it reads the counter again to detect changes by other commands. Only the first value passed to this method is kept, because the plan
    /// may be based on the host's state at that time.
    /// </summary>
    public void RecordChangeCounter(RemoteAnswer facts) => _seen ??= facts.Value("changes");

    /// <summary>Acquires the lock on the host. If this command already acquired the lock, checks that the command still holds it.</summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>, <c>HostLockLost</c>, <c>HostStepStillRunning</c>.</exception>
    public async Task<RemoteOutput> AcquireAsync(CancellationToken cancellationToken)
        => (await RunAsync(new RemoteScript("acquire the lock", HostLockScript.Acquire(run, _isHeld)), cancellationToken)).ThrowIfFailed();

    /// <param name="stages">The directories in which the script creates temporary files.</param>
    /// <exception cref="EtcdLockException">HostLocked, HostLockLost, HostChangedConcurrently, HostStepStillRunning: nothing was
    /// changed.</exception>
    public Task<RemoteOutput> ChangeAsync(RemoteScript script, IEnumerable<string> stages, CancellationToken cancellationToken)
        => RunAsync(script with { Text = HostLockScript.Wrap(run, _isHeld, _seen, script.Step, stages, script.Text) }, cancellationToken);

    /// <summary>
    /// Warns that an earlier command was interrupted on the host, and removes that command's temporary files. Call this method only for a
    /// host that needs no changes. On a host that does need changes, the same cleanup happens automatically when the host's lock is
    /// acquired.
    /// </summary>
    /// <param name="openRun">The run ID of the earlier command that had not finished when the host was inspected.</param>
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
                // Another command holds the host's lock. This means that the command that seemed interrupted is in fact still running. No
                // cleanup is needed, because that command will remove its own temporary files.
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

    // Returns a script's output without the lines from the wrapper that runs before the script. The wrapper acquires the host's lock,
    // writes the journal, and prints a marker as its last line. Returns null if the marker is missing, which means that the script never
    // started.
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
                // Do not cancel the script that renews the host's lock. Stopping a script takes time, and could overlap with the script
                // that releases the lock.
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
