using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// Keeps one shared SSH connection for each SSH target. A connection is opened when a caller first asks for it. A broken connection is
/// replaced when the next caller asks for it.
/// </summary>
/// <param name="keepsIdle">Whether an unused connection stays open for later requests.</param>
internal sealed class SshConnectionPool(bool keepsIdle = true) : IDisposable
{
    // How long to wait for the SSH connections to close. The wait is short because a cmdlet must stop within 2 seconds of Ctrl+C, and
    // stopping a remote command can use 1.5 of those seconds. A responsive host closes a connection in milliseconds.
    private static readonly TimeSpan CloseTime = TimeSpan.FromMilliseconds(300);

    private readonly object _lock = new();
    private readonly List<Shared> _connections = [];

    // This CancellationTokenSource is never disposed of, because abandoned connection attempts may still read its token. Nothing leaks,
    // because it has no timer or wait handle.
    private readonly CancellationTokenSource _closing = new();

    public bool IsConnected(ResolvedSshTarget target)
    {
        lock (_lock)
        {
            return Find(target) is { Opened.IsCompleted: true };
        }
    }

    /// <summary>Returns a pooling SSH connector, which reuses this pool's connections.</summary>
    /// <param name="opener">A function that creates a second connector, whose job is to open new connections for the pool. The function
    /// receives the pooling connector as its argument, so that connections to jump hosts can be reused too.</param>
    public ISshConnector CreateConnector(Func<ISshConnector, ISshConnector> opener) => new Connector(this, opener);

    // Returns a pooled SSH connection to the target. Disposing of the connection returns it to the pool. Cancellation stops only this
    // caller's wait; the connection attempt continues for later callers.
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

            // The pooled SSH connection broke while it was idle. Remove it from the pool, so that the next loop iteration opens a new
            // connection.
            Return(connection, retire: true);
        }
    }

    /// <summary>
    /// Closes all SSH connections in the pool, and cancels any connection attempts that are in progress. If a connection does not close
    /// within a short timeout, this method stops waiting for it.
    /// </summary>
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

        Task.WhenAll(connections.Select(connection => connection.CloseAsync())).Wait(CloseTime);
    }

    private (Shared Connection, bool IsNew) Rent(ISshConnector connector, ResolvedSshTarget target)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_closing.IsCancellationRequested, this);
            Shared? found = Find(target);

            // Connect on another thread (Task.Run). Connecting reads key files and known_hosts, which must not happen while this thread
            // holds the connection pool's lock.
            Shared connection = found
                ?? new(target, Task.Run(() => connector.ConnectAsync(target, _closing.Token), CancellationToken.None));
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
            if (connection.Users > 0 || (keepsIdle && connection.IsUsable) || !_connections.Remove(connection))
            {
                return;
            }
        }

        _ = connection.CloseAsync();
    }

    private Shared? Find(ResolvedSshTarget target) =>
        _connections.Find(c => c.IsUsable && SshTargetComparer.Instance.Equals(c.Target, target));

    private sealed class Connector : ISshConnector
    {
        private readonly SshConnectionPool _pool;
        private readonly ISshConnector _opener;

        public Connector(SshConnectionPool pool, Func<ISshConnector, ISshConnector> opener) => (_pool, _opener) = (pool, opener(this));

        public Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken) =>
            _pool.ConnectAsync(_opener, target, cancellationToken);
    }

    // One SSH connection in the connection pool. The connection is either open or still being opened. Hold the pool's lock when you access
    // the settable properties of this class.
    private sealed class Shared(ResolvedSshTarget target, Task<ISshTransport> opened)
    {
        public ResolvedSshTarget Target => target;

        public Task<ISshTransport> Opened => opened;

        /// <summary>The number of callers that are using this SSH connection or are waiting for it to open.</summary>
        public int Users { get; set; }

        /// <summary>
        /// Whether the connection pool must stop reusing this SSH connection. This is true if the connection broke, or if a command on the
        /// connection did not finish.
        /// </summary>
        public bool IsRetired { get; set; }

        public bool IsUsable => !IsRetired && (!opened.IsCompleted || opened.IsCompletedSuccessfully);

        /// <summary>Closes the connection if it was opened. Never throws.</summary>
        public async Task CloseAsync()
        {
            await ((Task)opened).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (opened.IsCompletedSuccessfully)
            {
                // ConfigureAwait(false) prevents a deadlock here. The connection pool's Dispose method waits synchronously for this task,
                // and may do so on a thread that has a synchronization context.
                await opened.Result.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
