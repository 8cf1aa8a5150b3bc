using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Host.Sessions;

/// <summary>
/// The session with one host, through which every query and change runs. It holds the host's lock while it makes changes, and retries after
/// a dropped connection according to <see cref="ReconnectPolicy"/>. The rest of this folder has the queries and scripts for one host: its
/// files, certificates, kubelet, data directory, backup timer and lock.
/// </summary>
internal sealed class HostSession(HostLink link, ResolvedSshTarget target, ReconnectPolicy policy, OperationLog log) : IAsyncDisposable
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PlaceTimeout = TimeSpan.FromSeconds(120);

    private HostRun? _run;
    private HostLock? _lock;
    private string? _openRun;

    /// <summary>The SSH target, <c>user@host[:port]</c>.</summary>
    public string HostName { get; } = target.ToString();

    /// <summary>The duration of the command so far; zero for a read-only session.</summary>
    public TimeSpan Elapsed => _run?.Timer.Elapsed ?? TimeSpan.Zero;

    public bool IsLocked => _lock?.IsHeld == true;

    private HostLock Lock => _lock
        ?? throw new InvalidOperationException($"{HostName}: a read-only session tried to change the host.");

    /// <param name="run">The run that may change the host; null for a read-only session.</param>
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

    /// <summary>Allows the run to change the host. A second call for the same run does nothing, so the run keeps its lock.</summary>
    public void Begin(HostRun run)
    {
        if (!ReferenceEquals(_run, run))
        {
            _run = run;
            _lock = new HostLock(() => link.Shell, run);
        }
    }

    /// <summary>Reads the state of the paths and systemd units that the items would change.</summary>
    public async Task<HostState> ObserveAsync(IReadOnlyList<HostItem> items, CancellationToken cancellationToken)
        => (await QueryAsync([new HostQuery("") { Items = items }], cancellationToken)).State;

    public async Task<T> QueryAsync<T>(HostQuery<T> query, CancellationToken cancellationToken)
        => (await QueryAsync([query], cancellationToken)).Of(query);

    /// <summary>Runs the queries in one round trip.</summary>
    /// <param name="mayFail">Whether the other queries still run after one has failed.</param>
    /// <param name="known">An earlier answer that is still valid. Only the results that it lacks are read; if it has all, the host is not
    /// contacted.</param>
    /// <exception cref="EtcdSudoException">The queries need root, and sudo refused.</exception>
    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public async Task<HostAnswer> QueryAsync(
        IEnumerable<HostQuery> queries, CancellationToken cancellationToken, bool mayFail = false, HostAnswer? known = null)
    {
        HostQuery[] all = [.. queries.SelectMany(q => q.WithNeeds)];
        UnitItem[] unitItems = [.. all.SelectMany(q => q.Items).OfType<UnitItem>()];
        IEnumerable<string> targets = all.SelectMany(q => q.Items).Where(s => s is not UnitItem).Select(s => s.Target);
        string[] paths = [.. targets.Concat(unitItems.SelectMany(u => u.ConfiguredBy)).Distinct()];
        string[] units = [.. unitItems.Select(u => u.Unit).Distinct()];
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
    /// Applies file and directory changes, and skips systemd units. Files are uploaded to a temporary directory and then renamed, so a
    /// failure leaves no partial file. That directory is removed even after a failure, with a few attempts to reconnect.
    /// </summary>
    /// <param name="cancellationToken">Cancels only the upload. After a complete upload, the files are always renamed.</param>
    /// <exception cref="EtcdHostException"><c>HostDiskFull</c>, <c>HostFileSystemReadOnly</c>, <c>HostFileSystemMismatch</c>.</exception>
    public async Task PlaceAsync(IReadOnlyList<ItemChange> changes, HostState state, CancellationToken cancellationToken)
    {
        HostItem[] pending = [.. changes.Where(c => c.Change != EtcdChange.Unchanged && c.Item is not UnitItem).Select(c => c.Item)];
        if (pending.Length == 0)
        {
            return;
        }

        string placement = Convert.ToHexString(RandomNumberGenerator.GetBytes(8));
        IEnumerable<string> stages = pending.OfType<FileItem>().Where(f => !f.IsInHome).Select(f => f.StageIn.TrimEnd('/')).Distinct();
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

    /// <summary>Does nothing if the session holds no lock or the host is unreachable.</summary>
    public async Task ReleaseLockAsync()
    {
        if (_lock is not null)
        {
            await _lock.ReleaseAsync();
        }
    }

    /// <summary>
    /// If the latest inspection found an interrupted command, warns about it and removes its temporary files. Needed only by a command that
    /// has nothing to change on the host, because a change does this cleanup itself.
    /// </summary>
    public async Task CleanUpInterruptedRunAsync(CancellationToken cancellationToken)
    {
        if (_lock is not null && _openRun is { Length: > 0 })
        {
            await _lock.CleanUpInterruptedRunAsync(_openRun, cancellationToken);
        }
    }

    /// <summary>Runs a script that changes the host, as root and under the host's lock. The caller must check the exit code.</summary>
    /// <exception cref="EtcdLockException">HostLocked, HostLockLost, HostChangedConcurrently, HostStepStillRunning: the script did not
    /// run.</exception>
    public Task<RemoteOutput> ChangeAsync(string what, string script, TimeSpan timeout, CancellationToken cancellationToken)
        => ChangeAsync(what, script, timeout, [], cancellationToken);

    /// <param name="stages">If the command is killed, the next one deletes the files <c>.etcdha.*</c> in these directories.</param>
    public Task<RemoteOutput> ChangeAsync(
        string what, string script, TimeSpan timeout, IEnumerable<string> stages, CancellationToken cancellationToken)
        => Lock.ChangeAsync(Script(what, script, timeout), stages, cancellationToken);

    /// <summary>
    /// Runs a script on the host as root. The script must not change any of the member's files. The caller must check the exit code.
    /// </summary>
    /// <param name="what">Completes the words "failed to" in an error message.</param>
    /// <param name="timeout">A timeout in the host's SSH settings overrides it.</param>
    /// <param name="repeatable">Whether the script is safe to run again after a dropped connection.</param>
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

        // Later queries reuse the parts, so keep none if any might be incomplete: a script may have failed, or the counts differ.
        string[] parts = answer.Text.Split(HostQuery.Part + "\n")[1..];
        return new HostAnswer(StatScript.Read(answer, paths, units), answer.Text)
        {
            Files = FileRead.Parse(files, answer, isContent[true]),
            Parts = !mayFail && parts.Length == scripts.Length ? scripts.Zip(parts).ToDictionary() : [],
        };
    }

    private Task<RemoteOutput> RepeatAsync(Func<int, RemoteShell, Task<RemoteOutput>> item, CancellationToken cancellationToken)
    {
        RemoteShell shell = link.Shell;
        return policy.RunAsync(
            async attempt =>
            {
                if (attempt != 1)
                {
                    shell = await link.ConnectAsync(shell, cancellationToken);
                }

                return await item(attempt, shell);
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
