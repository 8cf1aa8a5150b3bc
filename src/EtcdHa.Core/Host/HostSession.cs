using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Host;

/// <summary>
/// An SSH session with one member's host. The session runs queries and changes on the host, and holds the host's lock while it makes
/// changes. After a dropped connection, the session retries according to <see cref="ReconnectPolicy"/>.
/// </summary>
internal sealed class HostSession(HostLink link, ResolvedSshTarget target, ReconnectPolicy policy, OperationLog log) : IAsyncDisposable
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PlaceTimeout = TimeSpan.FromSeconds(120);

    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private HostRun? _run;
    private HostLock? _lock;
    private string? _openRun;

    /// <summary>The SSH target, <c>user@host[:port]</c>.</summary>
    public string HostName { get; } = target.ToString();

    /// <summary>The time since this session started to connect to the host.</summary>
    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_startedAt);

    public bool IsLocked => _lock?.IsHeld == true;

    private HostLock Lock => _lock
        ?? throw new InvalidOperationException($"{HostName}: a read-only session tried to change the host.");

    /// <summary>Connects to a host over SSH, and returns a session for querying or changing that host.</summary>
    /// <param name="run">The running cmdlet that may change the host through the session; null for a read-only session.</param>
    /// <exception cref="EtcdSshException">The host is unreachable, its host key is rejected, or the login fails.</exception>
    /// <exception cref="EtcdSudoException"><c>SudoPasswordMissing</c>, <c>SudoPasswordInvalid</c>: thrown before connecting.</exception>
    public static async Task<HostSession> OpenAsync(
        ISshConnector connector, ResolvedSshTarget target, HostRun? run, CancellationToken cancellationToken,
        OperationLog? log = null, ReconnectPolicy? policy = null)
    {
        HostLink link = new(connector, target);
        policy ??= ReconnectPolicy.Default;
        HostSession session = new(link, target, policy, log ?? run?.Log ?? OperationLog.Silent);
        if (run is not null)
        {
            session.Begin(run);
        }

        await policy.RunAsync(_ => link.ConnectAsync(null, cancellationToken), session.Dropped, cancellationToken);
        return session;
    }

    /// <summary>
    /// Allows a running cmdlet (<paramref name="run"/>) to change the host through this SSH session. Calling this method again for the same
    /// cmdlet does nothing. If the cmdlet has already locked the host, it therefore keeps that lock.
    /// </summary>
    public void Begin(HostRun run)
    {
        if (!ReferenceEquals(_run, run))
        {
            _run = run;
            _lock = new HostLock(() => link.Shell, run);
        }
    }

    /// <summary>
    /// Returns the current state, on the host, of the files, directories and systemd units that the given steps would change.
    /// </summary>
    public async Task<HostState> ObserveAsync(IReadOnlyList<HostStep> steps, CancellationToken cancellationToken)
        => (await QueryAsync([new HostQuery("") { Steps = steps }], cancellationToken)).State;

    public async Task<T> QueryAsync<T>(HostQuery<T> query, CancellationToken cancellationToken)
        => (await QueryAsync([query], cancellationToken)).Of(query);

    /// <summary>Runs several queries on the host in one SSH round trip.</summary>
    /// <param name="mayFail">Whether the remaining queries still run after one query has failed.</param>
    /// <param name="known">An earlier response from the host that is still valid. A query is not run again if this response already
    /// contains its result. If the response contains all the results, the host is not contacted.</param>
    /// <exception cref="EtcdSudoException">The queries need root, and sudo refused.</exception>
    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public async Task<HostAnswer> QueryAsync(
        IEnumerable<HostQuery> queries, CancellationToken cancellationToken, bool mayFail = false, HostAnswer? known = null)
    {
        HostQuery[] all = [.. queries.SelectMany(q => q.WithNeeds)];
        UnitStep[] unitSteps = [.. all.SelectMany(q => q.Steps).OfType<UnitStep>()];
        IEnumerable<string> targets = all.SelectMany(q => q.Steps).Where(s => s is not UnitStep).Select(s => s.Target);
        string[] paths = [.. targets.Concat(unitSteps.SelectMany(u => u.ConfiguredBy)).Distinct()];
        string[] units = [.. unitSteps.Select(u => u.Unit).Distinct()];
        FileRead[] files = [.. all.SelectMany(q => q.Files).Distinct()];
        HostQuery[] scripted = [.. all.Where(q => q.Script.Length > 0).DistinctBy(q => q.Script)];
        if (known is null)
        {
            return await InspectAsync(paths, units, files, scripted, mayFail, cancellationToken);
        }

        paths = [.. paths.Except(known.State.Paths.Keys)];
        units = [.. units.Except(known.State.Units.Keys)];
        files = [.. files.Except(known.Files.Keys)];
        HostQuery[] open = [.. scripted.Where(q => !known.Parts.ContainsKey(q.Script))];
        HostAnswer rest = paths.Length + units.Length + files.Length + open.Length == 0
            ? new(known.State, "") : await InspectAsync(paths, units, files, open, mayFail, cancellationToken);
        return rest.With(known, scripted.Select(q => q.Script));
    }

    /// <summary>
    /// Applies the given file and directory changes to the host. Changes to systemd units are skipped. Files are uploaded to a temporary
    /// directory and then renamed, so a failure never leaves a partial file at its final path. The temporary directory is removed even
    /// after a failure. If the connection drops, the method makes a few attempts to reconnect and remove that directory.
    /// </summary>
    /// <param name="cancellationToken">Cancels the upload. Once the upload is complete, the files are renamed even if cancellation is
    /// requested.</param>
    /// <exception cref="EtcdHostException"><c>HostDiskFull</c>, <c>HostFileSystemReadOnly</c>, <c>HostFileSystemMismatch</c>.</exception>
    public async Task PlaceAsync(IReadOnlyList<StepChange> changes, HostState state, CancellationToken cancellationToken)
    {
        HostStep[] pending = [.. changes.Where(c => c.Change != EtcdChange.Unchanged && c.Step is not UnitStep).Select(c => c.Step)];
        if (pending.Length == 0)
        {
            return;
        }

        string placement = Convert.ToHexString(RandomNumberGenerator.GetBytes(8));
        IEnumerable<string> stages = pending.OfType<FileStep>().Where(f => !f.IsInHome).Select(f => f.StageIn.TrimEnd('/')).Distinct();
        RemoteOutput placed = await RepeatAsync(
            (attempt, _) =>
            {
                (string script, IReadOnlyList<ReadOnlyMemory<byte>> inputs) = HostPlacement.Script(changes, state, placement, attempt);
                return Lock.ChangeAsync(Script("place files", script, PlaceTimeout) with { Inputs = inputs }, stages, cancellationToken);
            },
            cancellationToken);
        placed.ThrowIfNotWritten();
    }

    /// <summary>Acquires the host's lock now instead of at the first change. The lock is released when the session is disposed.</summary>
    /// <exception cref="EtcdLockException"><c>HostLocked</c>: another command has locked the host.</exception>
    public Task AcquireLockAsync(CancellationToken cancellationToken)
        => RepeatAsync((_, _) => Lock.AcquireAsync(cancellationToken), cancellationToken);

    /// <summary>Releases this session's lock on the host. Does nothing if the session holds no lock or the host is unreachable.</summary>
    public Task ReleaseLockAsync() => _lock?.ReleaseAsync() ?? Task.CompletedTask;

    /// <summary>
    /// Warns that an earlier EtcdHa command was interrupted on this host, and removes that command's temporary files. Does nothing if the
    /// latest inspection of the host found no interrupted command. Call this method if the current command has nothing to change on the
    /// host. A command that changes the host does this cleanup automatically.
    /// </summary>
    public Task CleanUpInterruptedRunAsync(CancellationToken cancellationToken)
        => _lock is not null && _openRun is { Length: > 0 }
            ? _lock.CleanUpInterruptedRunAsync(_openRun, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Runs a script that changes the host, as root and under the host's lock. The caller must check the exit code.</summary>
    /// <exception cref="EtcdLockException">HostLocked, HostLockLost, HostChangedConcurrently, HostStepStillRunning: the script did not
    /// run.</exception>
    public Task<RemoteOutput> ChangeAsync(string what, string script, TimeSpan timeout, CancellationToken cancellationToken)
        => Lock.ChangeAsync(Script(what, script, timeout), [], cancellationToken);

    /// <summary>
    /// Runs a script on the host as root. The script must not change any of the member's files. The caller must check the exit code.
    /// </summary>
    /// <param name="what">A description of the script for error messages. It is inserted after the words "failed to".</param>
    /// <param name="timeout">The timeout for the script. A timeout in the host's SSH settings overrides this value.</param>
    /// <param name="repeatable">Whether the script is safe to run twice. If so, the script is retried after a dropped connection.</param>
    public Task<RemoteOutput> RunAsync(
        string what, string script, TimeSpan timeout, CancellationToken cancellationToken, bool repeatable = false)
    {
        RemoteScript text = Script(what, script, timeout);
        return repeatable
            ? RepeatAsync((_, shell) => shell.RunAsync(text, cancellationToken), cancellationToken)
            : link.Shell.RunAsync(text, cancellationToken);
    }

    /// <summary>Runs a script as root that reads or writes binary data. The caller must check the exit code.</summary>
    /// <param name="idleTimeout">The longest time without a transfer of data.</param>
    /// <param name="begin">Returns the script and its data. It is called again after a dropped connection.</param>
    public Task<RemoteOutput> StreamAsync(
        string what, TimeSpan idleTimeout, Func<(string Script, RemoteStream Data)> begin, CancellationToken cancellationToken)
        => RepeatAsync(
            (_, shell) =>
            {
                (string script, RemoteStream data) = begin();
                return shell.RunAsync(Script(what, script, idleTimeout) with { Stream = data }, cancellationToken);
            },
            cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (_lock is not null)
        {
            await _lock.DisposeAsync();
        }

        await link.DisposeAsync();
    }

    private async Task<HostAnswer> InspectAsync(
        string[] paths, string[] units, FileRead[] files, HostQuery[] scripted, bool mayFail, CancellationToken cancellationToken)
    {
        string[] scripts = [.. scripted.Select(q => q.Script)];
        string script = StatScript.Script(paths, units, scripted.SelectMany(q => q.Units)) + HostLockScript.ChangeCounterQuery
            + FileRead.Script(files) + HostQuery.Join(scripts, mayFail);
        RemoteOutput output = await RunAsync("inspect the host", script, QueryTimeout, cancellationToken, repeatable: true);

        // Keep the contents of files out of the answer's text, which error messages quote.
        ILookup<bool, string> isContent = Encoding.UTF8.GetString(output.ThrowIfFailed().Output.Span).Split('\n')
            .ToLookup(line => line.StartsWith(FileRead.ContentPrefix, StringComparison.Ordinal));
        RemoteAnswer answer = new(output.Host, TerminalText.Sanitize(string.Join('\n', isContent[false])));
        _lock?.RecordChangeCounter(answer);
        _openRun = answer.Value("open");

        // Cache the output of each query script, so that later queries can reuse it. Cache nothing if any output might be incomplete. An
        // output might be incomplete if the scripts were allowed to fail (mayFail), or if the number of outputs from the host differs from
        // the number of scripts.
        string[] parts = answer.Text.Split(HostQuery.Part + "\n")[1..];
        return new HostAnswer(StatScript.Read(answer, paths, units), answer.Text)
        {
            Files = FileRead.Parse(files, answer, isContent[true]),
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
            $"{HostName}: {error.Message} Attempt {next} starts in {pause.TotalSeconds} s."));
}
