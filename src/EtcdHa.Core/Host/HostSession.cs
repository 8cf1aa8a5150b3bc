using System.Diagnostics;
using System.Security.Cryptography;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Host;

/// <summary>One member's host: asks it and changes it behind its lock, anew when a connection drops (<see cref="DropPolicy"/>).</summary>
internal sealed class HostSession(HostLink link, ResolvedSshTarget target, DropPolicy policy, OperationLog log) : IAsyncDisposable
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PlaceTimeout = TimeSpan.FromSeconds(120);

    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private HostRun? _run;
    private HostLock? _lock;
    private string? _openRun;

    /// <summary>The SSH target, <c>user@host[:port]</c>.</summary>
    public string HostName { get; } = target.ToString();

    /// <summary>Time since the connection was asked for.</summary>
    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_startedAt);

    private HostLock Lock => _lock
        ?? throw new InvalidOperationException($"{HostName}: a connection that only looks was to change the host.");

    /// <param name="run">Who changes the host; null: nobody, the connection only looks.</param>
    /// <exception cref="EtcdSshException">The host cannot be reached, its key is refused, or it refuses the login.</exception>
    /// <exception cref="EtcdSudoException"><c>SudoPasswordMissing</c>, <c>SudoPasswordInvalid</c>: told before connecting.</exception>
    public static async Task<HostSession> OpenAsync(
        ISshConnector connector, ResolvedSshTarget target, HostRun? run, CancellationToken cancellationToken,
        OperationLog? log = null, DropPolicy? policy = null)
    {
        HostLink link = new(connector, target);
        policy ??= DropPolicy.Default;
        HostSession session = new(link, target, policy, log ?? run?.Log ?? OperationLog.Silent);
        if (run is not null)
        {
            session.Begin(run);
        }

        await policy.RunAsync(_ => link.ConnectAsync(null, cancellationToken), session.Dropped, cancellationToken);
        return session;
    }

    /// <summary>From now on the connection may change the host, for this run. A run that began here already keeps its lock.</summary>
    public void Begin(HostRun run)
    {
        if (!ReferenceEquals(_run, run))
        {
            _run = run;
            _lock = new HostLock(() => link.Shell, run);
        }
    }

    /// <summary>Looks at everything that some steps are about.</summary>
    public async Task<HostState> ObserveAsync(IReadOnlyList<HostStep> steps, CancellationToken cancellationToken)
        => (await QueryAsync([new HostQuery("") { Steps = steps }], cancellationToken)).State;

    public async Task<T> QueryAsync<T>(HostQuery<T> query, CancellationToken cancellationToken)
        => (await QueryAsync([query], cancellationToken)).Of(query);

    /// <summary>Asks everything in one round trip.</summary>
    /// <param name="mayFail">As <see cref="HostQuery.Join"/> has it.</param>
    /// <param name="known">An answer that still holds: what it tells is not asked again, and where that is all, nothing is.</param>
    /// <exception cref="EtcdSudoException">The look needs root and sudo did not give it.</exception>
    /// <exception cref="EtcdHostException"><c>HostAnswerUnreadable</c>.</exception>
    public async Task<HostAnswer> QueryAsync(
        IEnumerable<HostQuery> queries, CancellationToken cancellationToken, bool mayFail = false, HostAnswer? known = null)
    {
        HostQuery[] all = [.. queries.SelectMany(q => q.WithNeeds)];
        UnitStep[] unitSteps = [.. all.SelectMany(q => q.Steps).OfType<UnitStep>()];
        IEnumerable<string> targets = all.SelectMany(q => q.Steps).Where(s => s is not UnitStep).Select(s => s.Target);
        string[] paths = [.. targets.Concat(unitSteps.SelectMany(u => u.ConfiguredBy)).Distinct()];
        string[] units = [.. unitSteps.Select(u => u.Unit).Distinct()];
        string[] scripts = [.. all.Select(q => q.Script).Where(s => s.Length > 0).Distinct()];
        if (known is null)
        {
            return await InspectAsync(paths, units, scripts, mayFail, cancellationToken);
        }

        (paths, units) = ([.. paths.Except(known.State.Paths.Keys)], [.. units.Except(known.State.Units.Keys)]);
        string[] open = [.. scripts.Except(known.Parts.Keys)];
        HostAnswer rest = paths.Length + units.Length + open.Length == 0
            ? new(known.State, "") : await InspectAsync(paths, units, open, mayFail, cancellationToken);
        return rest.With(known, scripts);
    }

    /// <summary>
    /// Applies the changes of directories and files: nothing when none differs. Units are not touched here. On any failure nothing lies
    /// half-written at a final path and the staging directory is gone; after a dropped connection as soon as the host is reached again,
    /// which is tried a few times.
    /// </summary>
    /// <param name="cancellationToken">Stops the transfer; once everything is there, not the renames.</param>
    /// <exception cref="EtcdHostException"><c>HostDiskFull</c>, <c>HostReadOnly</c>, <c>HostFileSystemsDiffer</c>.</exception>
    public async Task PlaceAsync(IReadOnlyList<StepChange> changes, HostState state, CancellationToken cancellationToken)
    {
        HostStep[] desired = [.. changes.Where(c => c.Change != EtcdChange.Unchanged && c.Step is not UnitStep).Select(c => c.Step)];
        if (desired.Length == 0)
        {
            return;
        }

        string placement = Convert.ToHexString(RandomNumberGenerator.GetBytes(8));
        IEnumerable<string> stages = desired.OfType<FileStep>().Where(f => !f.IsInHome).Select(f => f.StageIn.TrimEnd('/')).Distinct();
        RemoteOutput placed = await RepeatAsync(
            (attempt, _) =>
            {
                (string script, IReadOnlyList<ReadOnlyMemory<byte>> inputs) = HostPlacement.Script(changes, state, placement, attempt);
                return Lock.ChangeAsync(Script("place files", script, PlaceTimeout) with { Inputs = inputs }, stages, cancellationToken);
            },
            cancellationToken);
        placed.ThrowIfNotWritten();
    }

    /// <summary>Takes the host's lock, which the first change would take. It is given back with the session.</summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: another run works on the host.</exception>
    public Task AcquireLockAsync(CancellationToken cancellationToken)
        => RepeatAsync((_, _) => Lock.AcquireAsync(cancellationToken), cancellationToken);

    /// <summary>Gives the lock back, if it is held and the host answers.</summary>
    public Task ReleaseLockAsync() => _lock?.ReleaseAsync() ?? Task.CompletedTask;

    /// <summary>Tells of an interrupted run that the last look found and that left nothing to do, and cleans up after it.</summary>
    public Task EndEarlierRunAsync(CancellationToken cancellationToken)
        => _lock is not null && _openRun is { Length: > 0 } ? _lock.EndEarlierRunAsync(_openRun, cancellationToken) : Task.CompletedTask;

    /// <summary>Runs a script as root that changes the host, behind its lock; the caller looks at its exit status.</summary>
    /// <exception cref="EtcdLockException">HostLocked, HostLockLost, HostChangedMeanwhile, HostStepRuns: it did not run.</exception>
    public Task<RemoteOutput> ChangeAsync(string what, string script, TimeSpan timeout, CancellationToken cancellationToken)
        => Lock.ChangeAsync(Script(what, script, timeout), [], cancellationToken);

    /// <summary>Runs a script as root that changes none of the member's files; the caller looks at its exit status.</summary>
    /// <param name="what">What it does, as a phrase that completes "failed to …".</param>
    /// <param name="timeout">Time allowed, unless the target has a limit of its own.</param>
    /// <param name="repeatable">True when it may be done twice: then it is done again after the connection dropped.</param>
    /// <param name="input">What the script finds on descriptor 3, as a line of base64.</param>
    public Task<RemoteOutput> RunAsync(
        string what, string script, TimeSpan timeout, CancellationToken cancellationToken, bool repeatable = false,
        ReadOnlyMemory<byte> input = default)
    {
        RemoteScript text = Script(what, script, timeout) with { Inputs = input.IsEmpty ? [] : [input], ReadsInputItself = !input.IsEmpty };
        return repeatable
            ? RepeatAsync((_, shell) => shell.RunAsync(text, cancellationToken), cancellationToken)
            : link.Shell.RunAsync(text, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_lock is not null)
        {
            await _lock.DisposeAsync();
        }

        await link.DisposeAsync();
    }

    private async Task<HostAnswer> InspectAsync(
        string[] paths, string[] units, string[] scripts, bool mayFail, CancellationToken cancellationToken)
    {
        string script = StatScript.Script(paths, units) + HostLockScript.Look + HostQuery.Join(scripts, mayFail);
        RemoteOutput output = await RunAsync("look at the host", script, QueryTimeout, cancellationToken, repeatable: true);
        RemoteAnswer answer = output.ThrowIfFailed().Answer;
        _lock?.Saw(answer);
        _openRun = answer.Value("open");

        // Where a script may have failed, or a name on the host looks like the line between two, nothing is kept for later.
        string[] parts = answer.Text.Split(HostQuery.Part + "\n")[1..];
        return new HostAnswer(StatScript.Read(answer, paths, units), answer.Text)
        {
            Parts = !mayFail && parts.Length == scripts.Length ? scripts.Zip(parts).ToDictionary() : [],
        };
    }

    private Task<RemoteOutput> RepeatAsync(Func<int, RemoteShell, Task<RemoteOutput>> step, CancellationToken cancellationToken)
    {
        RemoteShell shell = link.Shell;
        return policy.RunAsync(
            async attempt =>
            {
                shell = attempt == 1 ? shell : await link.ConnectAsync(shell, cancellationToken);
                return await step(attempt, shell);
            },
            Dropped,
            cancellationToken);
    }

    private RemoteScript Script(string what, string script, TimeSpan timeout)
        => new(what, script) { AsRoot = true, Timeout = target.CommandTimeout ?? timeout };

    private void Dropped(EtcdSshException error, int next, TimeSpan pause)
        => log.Verbose(FormattableString.Invariant(
            $"{HostName}: {error.Message} Attempt {next} follows in {pause.TotalSeconds} s."));
}
