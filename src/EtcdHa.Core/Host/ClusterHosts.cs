using System.Collections.Concurrent;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Host;

/// <summary>
/// The SSH sessions to a cluster's hosts, one per host. A session is opened on first use. After a failed attempt, the next caller tries
/// again.
/// </summary>
internal sealed class ClusterHosts(ISshConnector connector, Func<EtcdMember, ResolvedSshTarget> resolve) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<HostKey, Lazy<Task<HostSession>>> _sessions = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly ConcurrentDictionary<HostKey, EtcdHaException> _unreported = new();
    private readonly ConcurrentDictionary<HostKey, EtcdMember> _redirects = new();
    private HostRun? _run;

    /// <summary>The safety checks that decide whether the current command may change the hosts; null for a read-only command.</summary>
    public IHostGuard? Guard { get; set; }

    public ResolvedSshTarget TargetOf(EtcdMember member) => resolve(member);

    public string NameOf(EtcdMember member) => resolve(member).ToString();

    /// <summary>
    /// Permits the running cmdlet to make changes on the hosts. This method locks no host: each host is locked against other cmdlets when
    /// the running cmdlet first changes it.
    /// </summary>
    public void Begin(HostRun run)
    {
        _run = run;
        foreach (HostSession session in Open)
        {
            session.Begin(run);
        }
    }

    /// <summary>Marks the running cmdlet as failed, so that the journal on each host records the failure.</summary>
    public void Fail() => _run?.HasFailed = true;

    /// <summary>Returns the SSH session to a member's host, and connects if necessary.</summary>
    /// <exception cref="EtcdSshException">The host is unreachable, its host key is rejected, or the login fails.</exception>
    public async Task<HostSession> OpenAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        ThrowIfUnusable(member);
        Lazy<Task<HostSession>> opening = _sessions.GetOrAdd(
            KeyOf(member), _ => new(() => HostSession.OpenAsync(connector, resolve(Redirected(member)), _run, _closing.Token)));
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

    /// <summary>
    /// Saves the error of a failed inspection. The next call to <see cref="OpenAsync"/> for that host throws it instead of connecting
    /// again, which avoids a second timeout or a second failed login.
    /// </summary>
    public void Remember(EtcdMember member, EtcdHaException error) => _unreported[KeyOf(member)] = error;

    /// <summary>Discards the saved errors, so that the next <see cref="OpenAsync"/> connects again.</summary>
    public void Forget() => _unreported.Clear();

    /// <summary>
    /// Throws if a member's host belongs to another etcd cluster. Also throws if an earlier inspection of that host
    /// failed (<see cref="Remember"/>).
    /// </summary>
    public void ThrowIfUnusable(EtcdMember member)
    {
        if (_unreported.TryRemove(KeyOf(member), out EtcdHaException? error) || (error = Guard?.RefusalOf(NameOf(member))) is not null)
        {
            throw error;
        }
    }

    public bool IsForeign(EtcdMember member) => Guard?.RefusalOf(NameOf(member)) is not null;

    public bool IsConnected(EtcdMember member)
        => _sessions.TryGetValue(KeyOf(member), out Lazy<Task<HostSession>>? session) && session.Value.IsCompletedSuccessfully;

    /// <summary>Returns the session to a member's host if the running command holds the host's lock; otherwise null.</summary>
    public HostSession? LockedSession(EtcdMember member)
        => IsConnected(member) && _sessions[KeyOf(member)].Value.Result is { IsLocked: true } session ? session : null;

    /// <summary>
    /// Runs a short script on every host that has an open SSH connection. The script is allowed to change the host. If the connection to a
    /// host has been lost, that host is skipped.
    /// </summary>
    public Task ChangeConnectedAsync(string what, string script, CancellationToken cancellationToken)
        => Task.WhenAll(Open.Select(async session =>
        {
            try
            {
                (await session.ChangeAsync(what, script, TimeSpan.FromSeconds(30), cancellationToken)).ThrowIfNotWritten();
            }
            catch (EtcdSshException)
            {
                // Skip a host whose SSH connection fails, so that the script still runs on the remaining hosts.
            }
        }));

    /// <summary>
    /// Returns an SSH connection to a member's host, for tunneling to ports that only that host can reach. The connection reuses the
    /// existing SSH login.
    /// </summary>
    /// <exception cref="EtcdSshException">The host is unreachable, its host key is rejected, or the login fails.</exception>
    public Task<ISshTransport> ConnectAsync(EtcdMember member, CancellationToken cancellationToken)
        => connector.ConnectAsync(resolve(member), cancellationToken);

    /// <summary>Queries a host that may be unreachable. Returns null if the query fails or times out.</summary>
    public async Task<T?> TryQueryAsync<T>(EtcdMember member, HostQuery<T> query, TimeSpan time, CancellationToken cancellationToken)
        where T : class
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        try
        {
            return await (await OpenAsync(member, limit.Token)).QueryAsync(query, limit.Token);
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

    /// <summary>Closes a broken connection. The next <see cref="OpenAsync"/> reconnects.</summary>
    public async Task CloseAsync(EtcdMember member)
    {
        if (_sessions.TryRemove(KeyOf(member), out Lazy<Task<HostSession>>? opening))
        {
            await CloseAsync(opening.Value);
        }
    }

    /// <summary>
    /// Switches a member's SSH connection to new settings after the member's name, address or SSH target has changed. From then on, a
    /// connection request for either the old member definition (<paramref name="before"/>) or the new one (<paramref name="after"/>)
    /// returns the same connection. That connection uses the new SSH settings, because the old address may no longer work.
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

    /// <summary>Closes the SSH connections to all hosts, and cancels any SSH logins that are in progress.</summary>
    public async ValueTask DisposeAsync()
    {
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

    // Identifies one SSH connection. The member name alone is not enough: while a member moves to a replacement host, both its old host and
    // its new host have a connection.
    private sealed record HostKey(string Name, string Address, string? SshTarget)
    {
        public static HostKey Of(EtcdMember member) => new(member.Name, member.Address, member.SshTarget?.ToString());
    }
}
