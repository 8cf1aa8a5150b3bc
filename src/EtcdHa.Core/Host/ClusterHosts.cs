using System.Collections.Concurrent;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Host;

/// <summary>A cluster's hosts: one connection each, opened when first needed; one that failed is opened anew by who asks next.</summary>
internal sealed class ClusterHosts(ISshConnector connector, Func<EtcdMember, ResolvedSshTarget> resolve) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<HostKey, Lazy<Task<HostSession>>> _sessions = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly ConcurrentDictionary<HostKey, EtcdHaException> _unreported = new();
    private readonly ConcurrentDictionary<HostKey, EtcdMember> _redirects = new();
    private HostRun? _run;

    /// <summary>The guard that the command has passed; null for a command that only reads.</summary>
    public IHostGuard? Guard { get; set; }

    public ResolvedSshTarget TargetOf(EtcdMember member) => resolve(member);

    public string NameOf(EtcdMember member) => resolve(member).ToString();

    /// <summary>From now on the hosts may be changed, for this run; the first change of a host takes its lock.</summary>
    public void Begin(HostRun run)
    {
        _run = run;
        foreach (HostSession session in Open)
        {
            session.Begin(run);
        }
    }

    /// <summary>The hosts' journals will say that the run, whoever began it, did not come to its end.</summary>
    public void Fail() => _run?.HasFailed = true;

    /// <exception cref="EtcdSshException">The host cannot be reached, its key is refused, or it refuses the login.</exception>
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

    /// <summary>Queries a host ahead of a command's own work; null if that fails. The next <see cref="OpenAsync"/> throws the error, so the
    /// command reports it without a second timeout or a second failed login.</summary>
    public async Task<T?> InspectAsync<T>(EtcdMember member, HostQuery<T> query, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return await (await OpenAsync(member, cancellationToken)).QueryAsync(query, cancellationToken);
        }
        catch (EtcdHaException e)
        {
            _unreported[KeyOf(member)] = e;
            return null;
        }
    }

    /// <summary>Throws the error of a host that belongs to another cluster, or the error that <see cref="InspectAsync"/> met.</summary>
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

    /// <summary>Runs a short script that changes every connected host. A host whose connection has been lost is skipped.</summary>
    public Task ChangeConnectedAsync(string what, string script, CancellationToken cancellationToken)
        => Task.WhenAll(Open.Select(async session =>
        {
            try
            {
                (await session.ChangeAsync(what, script, TimeSpan.FromSeconds(30), cancellationToken)).ThrowIfNotWritten();
            }
            catch (EtcdSshException)
            {
                // The other hosts have the change.
            }
        }));

    /// <summary>Another use of a host's login: a port that only the host reaches is reached through it.</summary>
    /// <exception cref="EtcdSshException">As <see cref="OpenAsync"/>.</exception>
    public Task<ISshTransport> ConnectAsync(EtcdMember member, CancellationToken cancellationToken)
        => connector.ConnectAsync(resolve(member), cancellationToken);

    /// <summary>Asks a host that may be out of reach; null when it does not answer in time.</summary>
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

    /// <summary>Gives a host's lock back before its connection is closed; does nothing when there is no connection.</summary>
    public async Task ReleaseLockAsync(EtcdMember member)
    {
        if (_sessions.TryGetValue(KeyOf(member), out Lazy<Task<HostSession>>? open) && open.Value.IsCompletedSuccessfully)
        {
            await open.Value.Result.ReleaseLockAsync();
        }
    }

    /// <summary>Closes a connection that broke; the next <see cref="OpenAsync"/> opens another.</summary>
    public async Task CloseAsync(EtcdMember member)
    {
        if (_sessions.TryRemove(KeyOf(member), out Lazy<Task<HostSession>>? opening))
        {
            await CloseAsync(opening.Value);
        }
    }

    /// <summary>Makes one connection serve a member under its old and its new name, address or SSH target. The host is reached in the new
    /// way, because the old one may no longer work.</summary>
    public async Task RedirectAsync(EtcdMember before, EtcdMember after)
    {
        if (before != after && !_redirects.ContainsKey(HostKey.Of(before)))
        {
            await CloseAsync(before);
            _unreported.TryRemove(HostKey.Of(before), out _);
            _redirects[HostKey.Of(before)] = after;
        }
    }

    /// <summary>Ends logins that are still under way and closes every connection.</summary>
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

    // A member that is replaced on another host has two hosts during that run.
    private sealed record HostKey(string Name, string Address, string? SshTarget)
    {
        public static HostKey Of(EtcdMember member) => new(member.Name, member.Address, member.SshTarget?.ToString());
    }
}
