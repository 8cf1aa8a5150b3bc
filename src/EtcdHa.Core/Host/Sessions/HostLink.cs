using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Host.Sessions;

/// <summary>The SSH connection to one host, which is replaced by a new connection after it drops.</summary>
internal sealed class HostLink(ISshConnector connector, ResolvedSshTarget target) : IAsyncDisposable
{
    private readonly RemoteSudo _sudo = new(target.SudoMode, target.SudoPassword);
    private readonly SemaphoreSlim _connecting = new(1);
    private ISshTransport? _transport;
    private RemoteShell? _shell;

    public RemoteShell Shell => _shell ?? throw new InvalidOperationException("The SSH connection to the host has not been opened.");

    /// <summary>
    /// When reconnecting, also stops the scripts that the dropped connection left running. Concurrent callers share one new connection.
    /// </summary>
    /// <param name="broken">The shell of the dropped connection; null for the first connection.</param>
    /// <exception cref="EtcdSudoException"><c>SudoPasswordMissing</c>, <c>SudoPasswordInvalid</c>: thrown before connecting.</exception>
    /// <exception cref="EtcdSshException">The connection failed, or the new connection also dropped.</exception>
    public async Task<RemoteShell> ConnectAsync(RemoteShell? broken, CancellationToken cancellationToken)
    {
        _sudo.Check(target.ToString());
        await _connecting.WaitAsync(cancellationToken);
        try
        {
            if (!ReferenceEquals(_shell, broken))
            {
                return Shell;
            }

            if (_transport is not null)
            {
                await _transport.DisposeAsync().AsTask().WaitAsync(cancellationToken);
            }

            ISshTransport transport = await connector.ConnectAsync(target, cancellationToken);
            if (target.UserName != "root")
            {
                _sudo.UseLogin(transport);
            }

            RemoteShell shell = new(transport, target.ToString(), _sudo);
            try
            {
                if (broken is { OrphanedMarkers.Count: > 0 })
                {
                    await shell.EndAsync(broken.OrphanedMarkers, cancellationToken);
                }
            }
            catch
            {
                await transport.DisposeAsync();
                throw;
            }

            _transport = transport;
            _shell = shell;
            return shell;
        }
        finally
        {
            _connecting.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _shell?.Close();
        if (_transport is not null)
        {
            await _transport.DisposeAsync();
        }

        _connecting.Dispose();
    }
}
