using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>One connection a target, opened by who asks first and shared. One that broke is replaced for who asks next.</summary>
/// <param name="keepsIdle">True: a connection nobody uses is kept for who asks later; false: it is closed.</param>
internal sealed class SshConnectionPool(bool keepsIdle = true) : IDisposable
{
    // With the 1.5 s that a stopped command's work may take, under the 2 seconds of Ctrl+C. A close that a peer answers takes milliseconds.
    private static readonly TimeSpan CloseTime = TimeSpan.FromMilliseconds(300);

    private readonly object _lock = new();
    private readonly List<Shared> _connections = [];

    // No timer and no wait handle: nothing to dispose, and attempts left behind may still look at it.
    private readonly CancellationTokenSource _closing = new();

    public bool IsConnected(ResolvedSshTarget target)
    {
        lock (_lock)
        {
            return Find(target) is { Opened.IsCompleted: true };
        }
    }

    /// <summary>A connector that uses the pool's connection where there is one.</summary>
    /// <param name="opener">Makes what opens connections that are not there yet; it is given the connector itself, for jump hosts.</param>
    public ISshConnector Through(Func<ISshConnector, ISshConnector> opener) => new Connector(this, opener);

    // Disposing what is returned leaves the connection to the pool. Who cancels ends the wait, not the attempt: who asks later has it.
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

            // It broke while nobody used it.
            Return(connection, retire: true);
        }
    }

    /// <summary>Closes every connection and ends attempts under way. A peer that does not let go is left to itself.</summary>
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

            // Task.Run: key files and known_hosts are not read under the lock.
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

    // A connection, open or being opened. What may be set belongs to the pool's lock.
    private sealed class Shared(ResolvedSshTarget target, Task<ISshTransport> opened)
    {
        public ResolvedSshTarget Target => target;

        public Task<ISshTransport> Opened => opened;

        /// <summary>How many use it or wait for it.</summary>
        public int Users { get; set; }

        /// <summary>True when nobody new is to get it: it broke, or a command on it did not end.</summary>
        public bool IsRetired { get; set; }

        public bool IsUsable => !IsRetired && (!opened.IsCompleted || opened.IsCompletedSuccessfully);

        /// <summary>Closes it, if it was opened. Never throws.</summary>
        public async Task CloseAsync()
        {
            await ((Task)opened).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (opened.IsCompletedSuccessfully)
            {
                // The pool's end waits for it on a thread that may have a context.
                await opened.Result.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
