using System.Collections.Concurrent;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Login;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>Keeps one shared connection for each SSH target. A request opens the connection, or replaces a broken one.</summary>
/// <param name="keepsIdle">Whether an unused connection stays open for later requests.</param>
internal sealed class SshConnectionPool(bool keepsIdle = true) : IDisposable
{
    // A cmdlet must stop within 2 seconds of Ctrl+C, and stopping a remote command can take 1.5 of them. A responsive host closes a
    // connection in milliseconds.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMilliseconds(300);

    private readonly object _lock = new();
    private readonly List<Shared> _connections = [];

    // Never disposed of, because abandoned connection attempts may still read its token. It has no timer or wait handle to leak.
    private readonly CancellationTokenSource _closing = new();

    /// <summary>The unknown host keys that the operator has refused to trust.</summary>
    public ConcurrentBag<string> DeclinedKeys { get; } = [];

    public SshPasswords Passwords { get; } = new();

    public bool IsConnected(ResolvedSshTarget target)
    {
        lock (_lock)
        {
            return Find(target) is { Opened.IsCompleted: true };
        }
    }

    /// <summary>Returns a connector that reuses this pool's connections.</summary>
    /// <param name="opener">Creates the connector that opens new connections. It receives the pooling one, so that jump hosts are reused
    /// too.</param>
    public ISshConnector CreateConnector(Func<ISshConnector, ISshConnector> opener) => new Connector(this, opener);

    // Cancellation stops only this caller's wait. The connection attempt continues for later callers.
    private async Task<ISshTransport> ConnectAsync(ISshConnector connector, ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        while (true)
        {
            (Shared connection, bool isNew) = Rent(connector, target);
            try
            {
                ISshTransport transport = await connection.Opened.WaitAsync(cancellationToken);
                if (isNew || transport.IsOpen)
                {
                    return new PooledSshTransport(transport, retire => Return(connection, retire));
                }
            }
            catch
            {
                Return(connection, retire: false);
                throw;
            }

            // The connection broke while it was idle. The next iteration opens a new one.
            Return(connection, retire: true);
        }
    }

    /// <summary>Closes all connections and cancels the attempts in progress. It waits only briefly for them.</summary>
    public void Dispose()
    {
        Shared[] connections;
        lock (_lock)
        {
            connections = [.. _connections];
            _connections.Clear();
            if (_closing.IsCancellationRequested)
            {
                return;
            }

            _ = _closing.CancelAsync();
        }

        Task.WhenAll(connections.Select(connection => connection.CloseAsync())).Wait(CloseTimeout);
    }

    private (Shared Connection, bool IsNew) Rent(ISshConnector connector, ResolvedSshTarget target)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_closing.IsCancellationRequested, this);
            Shared? found = Find(target);

            // Task.Run, because connecting reads key files and known_hosts, which must not happen under the pool's lock.
            Shared connection = found
                ?? new(target, connector, Task.Run(() => connector.ConnectAsync(target, _closing.Token), CancellationToken.None));
            if (found is null)
            {
                _connections.Add(connection);
            }

            connection.Users++;
            return (connection, found is null);
        }
    }

    private void Return(Shared connection, bool retire)
    {
        lock (_lock)
        {
            connection.Users--;
            connection.IsRetired |= retire;
            bool isKept = connection.Users > 0 || (keepsIdle && connection.IsUsable);
            if (isKept || !_connections.Remove(connection))
            {
                return;
            }
        }

        _ = connection.CloseAsync();
    }

    // The attempt may be that of an earlier cmdlet in the pipeline.
    private TimeSpan SilenceOf(ResolvedSshTarget target)
    {
        Shared? connection;
        lock (_lock)
        {
            connection = Find(target);
        }

        return connection is { Opened.IsCompleted: false } ? connection.Opener.SilenceOf(target) : TimeSpan.Zero;
    }

    private Shared? Find(ResolvedSshTarget target) =>
        _connections.Find(c => c.IsUsable && SshTargetComparer.Instance.Equals(c.Target, target));

    private sealed class Connector : ISshConnector
    {
        private readonly SshConnectionPool _pool;
        private readonly ISshConnector _opener;

        public Connector(SshConnectionPool pool, Func<ISshConnector, ISshConnector> opener)
        {
            _pool = pool;
            _opener = opener(this);
        }

        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken) =>
            _pool.ConnectAsync(_opener, target, cancellationToken);

        public TimeSpan SilenceOf(ResolvedSshTarget target) => _pool.SilenceOf(target);
    }

    // A connection that is open or being opened. Its settable properties need the pool's lock.
    private sealed class Shared(ResolvedSshTarget target, ISshConnector opener, Task<ISshTransport> opened)
    {
        public ISshConnector Opener => opener;

        public ResolvedSshTarget Target => target;

        public Task<ISshTransport> Opened => opened;

        /// <summary>Includes the callers that are waiting for the connection to open.</summary>
        public int Users { get; set; }

        /// <summary>Whether the connection must not be reused, because it broke or a command on it did not finish.</summary>
        public bool IsRetired { get; set; }

        public bool IsUsable => !IsRetired && (!opened.IsCompleted || opened.IsCompletedSuccessfully);

        /// <summary>Closes the connection if it was opened. Never throws.</summary>
        public async Task CloseAsync()
        {
            await ((Task)opened).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (opened.IsCompletedSuccessfully)
            {
                // ConfigureAwait(false) prevents a deadlock: Dispose waits for this task, possibly on a thread with a synchronization
                // context.
                await opened.Result.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
