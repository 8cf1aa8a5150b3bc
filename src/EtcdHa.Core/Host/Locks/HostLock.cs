using System.Text;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// The lock that one command holds on one host. The first script that changes the host acquires the lock in the same round trip, and every
/// later script first checks that the lock is still held. A heartbeat renews the lock between scripts; without heartbeats, the lock
/// expires. The command releases the lock when it ends.
/// </summary>
/// <param name="shell">Returns the host's current shell, which changes after a dropped connection.</param>
internal sealed class HostLock(Func<RemoteShell> shell, HostRun run) : IAsyncDisposable
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(5);

    // The timeout for releasing the lock. It is long enough for a busy host, because a lock that is not released blocks the next command.
    // After Ctrl+C, a shorter timeout applies.
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(20);

    private CancellationTokenSource _ending = new();
    private Task _heartbeat = Task.CompletedTask;
    private CancellationToken _callerToken;
    private bool _isHeld;
    private bool _mayBeHeld;
    private string? _seen;

    /// <summary>
    /// Remembers the host's change counter, which increases whenever EtcdHa changes the host. A later script compares the counter to detect
    /// changes by another command. Only the value from the first query of the host is kept, because the plan may be based on that query.
    /// </summary>
    public void RecordChangeCounter(RemoteAnswer facts) => _seen ??= facts.Value("changes");

    /// <summary>Acquires the lock, or confirms that this command still holds it.</summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>, <c>HostLockLost</c>, <c>HostStepStillRunning</c>.</exception>
    public async Task<RemoteOutput> AcquireAsync(CancellationToken cancellationToken)
        => (await RunAsync(new RemoteScript("acquire the lock", HostLockScript.Acquire(run, _isHeld)), cancellationToken)).ThrowIfFailed();

    /// <param name="stages">The directories in which the script creates temporary files.</param>
    /// <exception cref="EtcdLockException">HostLocked, HostLockLost, HostChangedConcurrently, HostStepStillRunning: nothing was
    /// changed.</exception>
    public Task<RemoteOutput> ChangeAsync(RemoteScript script, IEnumerable<string> stages, CancellationToken cancellationToken)
        => RunAsync(script with { Text = HostLockScript.Wrap(run, _isHeld, _seen, script.Step, stages, script.Text) }, cancellationToken);

    /// <summary>
    /// Warns about an earlier command that was interrupted on the host, and removes that command's temporary files. Call this method only
    /// if the host needs no change. Otherwise, the first change does the same cleanup when it acquires the host's lock.
    /// </summary>
    /// <param name="openRun">The run ID of the command that was unfinished when the host was inspected.</param>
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
                // The host is still locked, so the earlier command was not interrupted and is still running. That command will remove its
                // own temporary files.
            }
        }
    }

    /// <summary>Releases the lock if the host is reachable. Otherwise the lock expires.</summary>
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

    // Removes the output of the locking code from a script's output. Returns null if the script never started. The locking code takes the
    // host's lock, writes the journal, and then prints a marker line; the script's own output follows that line.
    private static RemoteOutput? OwnOutput(RemoteOutput output)
    {
        ReadOnlySpan<byte> line = Encoding.ASCII.GetBytes(HostLockScript.StartMarker + "\n");
        ReadOnlySpan<byte> all = output.Output.Span;
        int start = all.StartsWith(line) ? 0 : all.IndexOf(Encoding.ASCII.GetBytes("\n" + HostLockScript.StartMarker + "\n")) + 1;
        return start == 0 && !all.StartsWith(line) ? null : output with { Output = output.Output[(start + line.Length)..] };
    }

    // A failed heartbeat is not an error. The next change checks whether the lock is still held.
    private async Task HeartbeatAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(run.Times.Heartbeat);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            try
            {
                // Let a lock heartbeat that has started run to completion. If it were cancelled, the cancellation could still be stopping
                // the heartbeat script when the release of the lock begins.
                await shell().RunAsync(Script("renew the lock", HostLockScript.Heartbeat(run)), CancellationToken.None);
            }
            catch (EtcdSudoException e)
            {
                // sudo failed, so stop the heartbeats and let the host's lock expire. Each further heartbeat, or releasing the lock, would
                // be another failed authentication and could lock out the user account.
                run.Log.Verbose($"{shell().Host}: stopped sending lock heartbeats: {e.Message}");
                _mayBeHeld = false;
                return;
            }
            catch (EtcdHaException)
            {
                run.Log.Verbose($"{shell().Host}: the host did not respond to a lock heartbeat.");
            }
        }
    }
}
