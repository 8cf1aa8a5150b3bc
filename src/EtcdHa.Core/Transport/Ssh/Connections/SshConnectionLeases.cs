using System.Collections.Concurrent;
using EtcdHa.Core.Transport.Ssh.Login;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>Shares one connection pool among commands that run at the same time, and closes the pool when the last command ends.</summary>
internal sealed class SshConnectionLeases
{
    private readonly object _lock = new();
    private SshConnectionPool? _pool;
    private int _count;

    public SshConnectionLease Take()
    {
        lock (_lock)
        {
            _count++;
            _pool ??= new SshConnectionPool();
            return new SshConnectionLease(_pool, Return);
        }
    }

    private void Return()
    {
        SshConnectionPool? ended = null;
        lock (_lock)
        {
            _count--;
            if (_count == 0)
            {
                ended = _pool;
                _pool = null;
            }
        }

        ended?.Dispose();
    }
}

/// <summary>One cmdlet's access to the pool that a pipeline shares. The pool stays open until all leases are disposed.</summary>
internal sealed class SshConnectionLease(SshConnectionPool pool, Action giveBack) : IDisposable
{
    private Action? _giveBack = giveBack;

    /// <inheritdoc cref="SshConnectionPool.DeclinedKeys"/>
    public ConcurrentBag<string> DeclinedKeys => pool.DeclinedKeys;

    public SshPasswords Passwords => pool.Passwords;

    /// <summary>Returns the only lease of a new pool.</summary>
    public static SshConnectionLease Unshared() => new SshConnectionLeases().Take();

    public bool IsConnected(ResolvedSshTarget target) => pool.IsConnected(target);

    /// <inheritdoc cref="SshConnectionPool.CreateConnector"/>
    public ISshConnector CreateConnector(Func<ISshConnector, ISshConnector> opener) => pool.CreateConnector(opener);

    /// <summary>After the last lease, the pool closes its connections within 300 ms. Safe to call more than once.</summary>
    public void Dispose() => Interlocked.Exchange(ref _giveBack, null)?.Invoke();
}
