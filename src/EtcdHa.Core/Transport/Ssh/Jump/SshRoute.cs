using System.Net.Sockets;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.Jump;

/// <summary>A way to a host through its jump hosts, for one SSH connection: the last one's connection to it, and the door to it.</summary>
internal sealed class SshRoute : IAsyncDisposable
{
    // A peer that closed may still be owed the last bytes; then nobody waits for it.
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(1);

    private readonly ISshTransport _hop;
    private readonly Stream _host;
    private readonly Task _carrying;

    /// <param name="hop">The last jump host's connection; given back when the way is disposed.</param>
    public SshRoute(ISshTransport hop, Stream host)
    {
        (_hop, _host) = (hop, host);
        _carrying = CarryAsync();
    }

    public LoopbackProxy Proxy { get; } = new();

    public static ConnectionInfo Connect(ResolvedSshTarget target, SshRoute? route, params AuthenticationMethod[] authentication)
    {
        (string host, int port, string user) = (target.HostName, target.Port, target.UserName);
        ConnectionInfo connection = route?.Proxy is { } door
            ? new(host, port, user, ProxyTypes.Http, "127.0.0.1", door.Port, LoopbackProxy.UserName, door.Password, authentication)
            : new(host, port, user, authentication);
        connection.Timeout = target.ConnectTimeout;
        connection.RetryAttempts = 1;
        return connection;
    }

    /// <summary>Closes the way and gives the jump host's connection back. Never throws.</summary>
    public async ValueTask DisposeAsync()
    {
        Proxy.Dispose();
        await _host.DisposeAsync();
        await _carrying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _hop.DisposeAsync();
    }

    // Carries bytes both ways until one side ends, then closes both.
    private async Task CarryAsync()
    {
        using NetworkStream client = new(await Proxy.AdmitAsync(), ownsSocket: true);

        // On a thread of its own: sending blocks when the host takes no more.
        Task sending = Blocking.Run(() => client.CopyTo(_host));
        await Task.WhenAny(sending, ReceiveAsync());
        await sending.WaitAsync(LingerTime).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _host.DisposeAsync();

        async Task ReceiveAsync()
        {
            await _host.CopyToAsync(client);
            client.Socket.Shutdown(SocketShutdown.Send);
        }
    }
}
