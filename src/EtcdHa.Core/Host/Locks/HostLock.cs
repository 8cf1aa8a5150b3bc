using System.Text;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// The lock of one host. The first script that changes the host acquires the lock in the same round trip, and the run releases it at the
/// end. Every such script first checks that this run still holds the lock. Between scripts, a heartbeat renews the lock; without heartbeats
/// the lock expires.
/// </summary>
/// <param name="shell">Returns the host's current shell, which changes after a dropped connection.</param>
internal sealed class HostLock(Func<RemoteShell> shell, HostRun run) : IAsyncDisposable
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(5);

    // A busy host may need this long, and the next command is refused until the lock is released. After Ctrl+C, the short timeout applies
    // instead.
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(20);

    private CancellationTokenSource _ending = new();
    private Task _heartbeat = Task.CompletedTask;
    private CancellationToken _asked;
    private bool _isHeld;
    private bool _mayBeHeld;
    private string? _seen;

    /// <summary>
    /// Records the host's change counter from a response. Only the first value is kept, because decisions may rely on that response.
    /// </summary>
    public void RecordChangeCounter(RemoteAnswer facts) => _seen ??= facts.Value("changes");

    /// <summary>Acquires the lock, or confirms that this run still holds it.</summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>, <c>HostLockLost</c>, <c>HostStepStillRunning</c>.</exception>
    public async Task<RemoteOutput> AcquireAsync(CancellationToken cancellationToken)
        => (await RunAsync(new RemoteScript("acquire the lock", HostLockScript.Acquire(run, _isHeld)), cancellationToken)).ThrowIfFailed();

    /// <param name="stages">The directories in which the script creates temporary files.</param>
    /// <exception cref="EtcdLockException">HostLocked, HostLockLost, HostChangedConcurrently, HostStepStillRunning: nothing was changed.</exception>
    public Task<RemoteOutput> ChangeAsync(RemoteScript script, IEnumerable<string> stages, CancellationToken cancellationToken)
        => RunAsync(script with { Text = HostLockScript.Wrap(run, _isHeld, _seen, script.Step, stages, script.Text) }, cancellationToken);

    /// <summary>
    /// Acquires the lock in order to report and clean up an interrupted run. This is needed when the current run has nothing to change,
    /// because normally the first change does both.
    /// </summary>
    /// <param name="openRun">The ID of the run that was unfinished when the host was inspected.</param>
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
                // The other run is still active, and will clean up after itself.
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
                Timeout = _asked.IsCancellationRequested ? ShortTimeout : ReleaseTimeout,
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
        _asked = cancellationToken;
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

    // Returns the output after the marker line, which confirms that the lock is held and the journal is written; null if there is no
    // marker.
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
                // A heartbeat in progress is not canceled, because stopping its script must not overlap with the release.
                await shell().RunAsync(Script("renew the lock", HostLockScript.Heartbeat(run)), CancellationToken.None);
            }
            catch (EtcdSudoException e)
            {
                // Stop trying and let the lock expire. Every further attempt, including the release, would be another failed authentication
                // and could lock the account.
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
