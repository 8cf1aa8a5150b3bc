using System.Collections.Concurrent;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Host.Sessions;

/// <summary>
/// The sessions to a cluster's hosts, one per host. A session is opened on first use. After a failed attempt, the next caller tries again.
/// </summary>
internal sealed class ClusterHosts(ISshConnector connector, Func<EtcdMember, ResolvedSshTarget> resolve) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<HostKey, Lazy<Task<HostSession>>> _sessions = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly ConcurrentDictionary<HostKey, EtcdHaException> _unreported = new();
    private readonly ConcurrentDictionary<HostKey, EtcdMember> _redirects = new();
    private readonly SilentPorts _ownPorts = new();
    private HostRun? _run;

    /// <summary>The connector, if it remembers silent hosts.</summary>
    public SilentHosts? Silent { get; init; }

    /// <summary>The ports of <see cref="Silent"/>. Without it, they are remembered and probed until these sessions are closed.</summary>
    public SilentPorts Ports => Silent?.Ports ?? _ownPorts;

    /// <inheritdoc cref="SilentPorts.Returns"/>
    public int Returns => Ports.Returns;

    /// <summary>Null for a read-only command.</summary>
    public IHostGuard? Guard { get; set; }

    public ResolvedSshTarget TargetOf(EtcdMember member) => resolve(member);

    public string NameOf(EtcdMember member) => resolve(member).ToString();

    /// <summary>Permits changes on the hosts. It takes no lock: each host is locked at its first change.</summary>
    public void Begin(HostRun run)
    {
        _run = run;
        foreach (HostSession session in Open)
        {
            session.Begin(run);
        }
    }

    /// <summary>Makes the journal on each host record the command as failed.</summary>
    public void Fail() => _run?.HasFailed = true;

    /// <exception cref="EtcdSshException">The host is unreachable, its host key is rejected, or the login fails.</exception>
    public async Task<HostSession> OpenAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        ThrowIfUnusable(member);

        // An attempt that has failed after its callers stopped waiting says nothing about the host now.
        if (_sessions.GetValueOrDefault(KeyOf(member)) is { IsValueCreated: true, Value.IsFaulted: true } old)
        {
            _sessions.TryRemove(new(KeyOf(member), old));
        }

        // The function is async, so that an invalid target fails the task. Lazy would throw it again at every access, also in DisposeAsync.
        Lazy<Task<HostSession>> opening = _sessions.GetOrAdd(
            KeyOf(member), _ => new(async () => await HostSession.OpenAsync(connector, resolve(Redirected(member)), _run, _closing.Token)));
        try
        {
            return await opening.Value.WaitAsync(cancellationToken);
        }
        catch when (opening.Value.IsFaulted)
        {
            _sessions.TryRemove(new(KeyOf(member), opening));
            throw;
        }
    }

    /// <summary>Like <see cref="OpenAsync"/>, for a host that the command can do without. See <see cref="SilentHosts"/>.</summary>
    public async Task<HostSession> OpenUnlessSilentAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        if (Silent is null || IsConnected(member))
        {
            return await OpenAsync(member, cancellationToken);
        }

        return await Silent.UnlessSilentAsync(resolve(Redirected(member)), token => OpenAsync(member, token), null, cancellationToken);
    }

    /// <summary>Probes the silent hosts and members now, so that one that has just returned is not left out.</summary>
    public Task ProbeSilentAsync(CancellationToken cancellationToken) => Ports.ProbeAgainAsync(cancellationToken);

    /// <summary>
    /// Saves the error of a failed inspection. The next call to <see cref="OpenAsync"/> for that host throws it instead of connecting
    /// again, which avoids a second failed login. An unreachable host is left to <see cref="Silent"/>, which notices its return.
    /// </summary>
    public void Remember(EtcdMember member, EtcdHaException error)
    {
        if (Silent is null || !SilentHosts.IsUnreachable(error))
        {
            _unreported[KeyOf(member)] = error;
        }
    }

    /// <summary>Discards the saved errors, so that the next <see cref="OpenAsync"/> connects again.</summary>
    public void Forget() => _unreported.Clear();

    /// <summary>Throws if the host belongs to another cluster, or if its inspection has failed (<see cref="Remember"/>).</summary>
    public void ThrowIfUnusable(EtcdMember member)
    {
        if (_unreported.TryRemove(KeyOf(member), out EtcdHaException? error))
        {
            throw error;
        }

        if (Guard?.RefusalOf(NameOf(member)) is { } refusal)
        {
            throw refusal;
        }
    }

    public bool IsForeign(EtcdMember member) => Guard?.RefusalOf(NameOf(member)) is not null;

    public bool IsConnected(EtcdMember member)
        => _sessions.TryGetValue(KeyOf(member), out Lazy<Task<HostSession>>? session) && session.Value.IsCompletedSuccessfully;

    /// <summary>Checks whether a login is still waiting for the host's first byte, or has waited for it in vain.</summary>
    public bool IsSilent(EtcdMember member)
    {
        ResolvedSshTarget target = resolve(Redirected(member));
        return connector.SilenceOf(target) > TimeSpan.Zero || Ports.ErrorOf(SilentHosts.PortOf(target)) is not null;
    }

    /// <summary>Null unless the running command holds the host's lock.</summary>
    public HostSession? LockedSession(EtcdMember member)
        => IsConnected(member) && _sessions[KeyOf(member)].Value.Result is { IsLocked: true } session ? session : null;

    /// <summary>Runs a short script that may change the host on every connected host. Skips a host whose connection is lost.</summary>
    public Task ChangeConnectedAsync(string what, string script, CancellationToken cancellationToken)
        => Task.WhenAll(Open.Select(async session =>
        {
            try
            {
                (await session.ChangeAsync(what, script, TimeSpan.FromSeconds(30), cancellationToken)).ThrowIfNotWritten();
            }
            catch (EtcdSshException)
            {
                // The script must still run on the other hosts.
            }
        }));

    /// <summary>Returns a connection for tunneling to ports that only this host can reach. It reuses the existing login.</summary>
    /// <exception cref="EtcdSshException">The host is unreachable, its host key is rejected, or the login fails.</exception>
    public Task<ISshTransport> ConnectAsync(EtcdMember member, CancellationToken cancellationToken)
        => connector.ConnectAsync(resolve(member), cancellationToken);

    /// <summary>Queries a host for a safety check. Returns null if the host is unreachable or cannot run the query.</summary>
    /// <exception cref="EtcdTimeoutException">The host is connected, but has not answered.</exception>
    public async Task<T?> QueryIfReachableAsync<T>(EtcdMember member, HostQuery<T> query, CancellationToken cancellationToken)
        where T : class?
    {
        try
        {
            return await (await OpenUnlessSilentAsync(member, cancellationToken)).QueryAsync(query, cancellationToken);
        }
        catch (EtcdHaException e) when (e is not EtcdTimeoutException)
        {
            return null;
        }
    }

    /// <summary>Returns null if the query fails or times out. Nothing may be concluded from that.</summary>
    public async Task<T?> TryQueryAsync<T>(EtcdMember member, HostQuery<T> query, TimeSpan time, CancellationToken cancellationToken)
        where T : class?
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        try
        {
            HostSession session = await OpenUnlessSilentAsync(member, limit.Token);
            return await session.QueryAsync(query, limit.Token);
        }
        catch (Exception e) when (e is EtcdHaException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Releases a host's lock without closing its connection. Does nothing if the host is not connected.</summary>
    public async Task ReleaseLockAsync(EtcdMember member)
    {
        if (_sessions.TryGetValue(KeyOf(member), out Lazy<Task<HostSession>>? open) && open.Value.IsCompletedSuccessfully)
        {
            await open.Value.Result.ReleaseLockAsync();
        }
    }

    /// <summary>Closes a connection. The next <see cref="OpenAsync"/> reconnects. Does not wait for a login that is in progress.</summary>
    public async Task CloseAsync(EtcdMember member)
    {
        if (_sessions.TryRemove(KeyOf(member), out Lazy<Task<HostSession>>? opening))
        {
            Task closing = CloseAsync(opening.Value);
            if (opening.Value.IsCompleted)
            {
                await closing;
            }
        }
    }

    /// <summary>
    /// Called when a member's name, address or SSH target has changed. From then on, <paramref name="before"/> and <paramref name="after"/>
    /// share one session with the new settings, because the old address may no longer work.
    /// </summary>
    public async Task RedirectAsync(EtcdMember before, EtcdMember after)
    {
        if (before != after && !_redirects.ContainsKey(HostKey.Of(before)))
        {
            await CloseAsync(before);
            _unreported.TryRemove(HostKey.Of(before), out _);
            _redirects[HostKey.Of(before)] = after;
        }
    }

    /// <summary>Also cancels the logins that are in progress.</summary>
    public async ValueTask DisposeAsync()
    {
        _ownPorts.Dispose();
        await _closing.CancelAsync();
        await Task.WhenAll(_sessions.Values.Select(session => CloseAsync(session.Value)));
        _sessions.Clear();
        _closing.Dispose();
    }

    private IEnumerable<HostSession> Open
        => _sessions.Values.Where(s => s.IsValueCreated && s.Value.IsCompletedSuccessfully).Select(s => s.Value.Result);

    private EtcdMember Redirected(EtcdMember member) => _redirects.GetValueOrDefault(HostKey.Of(member), member);

    private HostKey KeyOf(EtcdMember member) => HostKey.Of(Redirected(member));

    private static async Task CloseAsync(Task<HostSession> opening)
    {
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully)
        {
            await opening.Result.DisposeAsync();
        }
    }

    // The name alone is not enough: while a member moves to a new host, both hosts have a connection.
    private sealed record HostKey(string Name, string Address, string? SshTarget)
    {
        public static HostKey Of(EtcdMember member) => new(member.Name, member.Address, member.Ssh?.ToString());
    }
}
