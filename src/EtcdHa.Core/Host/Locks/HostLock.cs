using System.Text;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>
/// A command's lock on one host. The first script that changes the host acquires it, and each later one first checks that it is still held.
/// A heartbeat keeps it from expiring between scripts. The command releases it when it ends. This folder also writes and reads the journal,
/// which shows other operators who is changing the host.
/// </summary>
/// <param name="shell">Returns the current shell, which is replaced after a dropped connection.</param>
internal sealed class HostLock(Func<RemoteShell> shell, HostRun run) : IAsyncDisposable
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(5);

    // Generous, because a lock left on a busy host would block the next command. After Ctrl+C, the short timeout applies.
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(20);

    private CancellationTokenSource _ending = new();
    private Task _heartbeat = Task.CompletedTask;
    private CancellationToken _callerToken;
    private bool _isHeld;
    private bool _mayBeHeld;
    private string? _seen;

    public bool IsHeld => _isHeld;

    /// <summary>
    /// Every change of the host increases its counter, which reveals changes by other commands. Only the first value is kept, because the
    /// plan may be based on the first inspection.
    /// </summary>
    public void RecordChangeCounter(RemoteAnswer facts) => _seen ??= facts.Value("changes");

    /// <summary>If this command has already acquired the lock, checks that it still holds it.</summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>, <c>HostLockLost</c>, <c>HostStepStillRunning</c>.</exception>
    public async Task<RemoteOutput> AcquireAsync(CancellationToken cancellationToken)
        => (await RunAsync(new RemoteScript("acquire the lock", HostLockScript.Acquire(run, _isHeld)), cancellationToken)).ThrowIfFailed();

    /// <param name="stages">The directories in which the script creates temporary files.</param>
    /// <exception cref="EtcdLockException">HostLocked, HostLockLost, HostChangedConcurrently, HostStepStillRunning: the script did not
    /// run.</exception>
    public Task<RemoteOutput> ChangeAsync(RemoteScript script, IEnumerable<string> stages, CancellationToken cancellationToken)
        => RunAsync(script with { Text = HostLockScript.Wrap(run, _isHeld, _seen, script.Step, stages, script.Text) }, cancellationToken);

    /// <summary>
    /// Warns about an interrupted command and removes its temporary files. Acquiring the lock does both, so only a command that has nothing
    /// to change needs this method.
    /// </summary>
    /// <param name="openRun">The ID of the run that the host's journal lists as unfinished.</param>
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
                // The other command holds the lock, so it is still running, and will delete its temporary files itself.
            }
        }
    }

    /// <summary>If the host is unreachable, the lock stays until it expires.</summary>
    public async Task ReleaseAsync()
    {
        await _ending.CancelAsync();
        await _heartbeat.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_mayBeHeld)
        {
            _isHeld = false;
            _mayBeHeld = false;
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
            script with { AsRoot = true, OnCancelled = HostLockScript.Release(run, isCanceled: true) }, cancellationToken);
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

        _isHeld = false;
        _mayBeHeld = false;
        _seen = null;
        if (RunText.Refusal(output) is { } refusal)
        {
            throw refusal;
        }

        output.ThrowIfNotWritten();
        throw output.Answer.Unreadable();
    }

    // The locking code prints a marker line before the script's own output. Null if the marker is missing, because the script never
    // started.
    private static RemoteOutput? OwnOutput(RemoteOutput output)
    {
        ReadOnlySpan<byte> line = Encoding.ASCII.GetBytes(HostLockScript.StartMarker + "\n");
        ReadOnlySpan<byte> all = output.Output.Span;
        int start = all.StartsWith(line) ? 0 : all.IndexOf(Encoding.ASCII.GetBytes("\n" + HostLockScript.StartMarker + "\n")) + 1;
        return start == 0 && !all.StartsWith(line) ? null : output with { Output = output.Output[(start + line.Length)..] };
    }

    // A failed renewal is not an error, because the next change checks whether the lock is still held.
    private async Task HeartbeatAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(run.Times.Heartbeat);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            try
            {
                // A canceled script takes time to stop, and could still be running when the lock is released. Let this one run to its end.
                await shell().RunAsync(Script("renew the lock", HostLockScript.Heartbeat(run)), CancellationToken.None);
            }
            catch (EtcdSudoException e)
            {
                // Let the lock expire. Renewing or releasing it needs sudo again, and repeated failures could lock the user's account.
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
