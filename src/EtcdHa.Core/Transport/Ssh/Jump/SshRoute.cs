using System.Net.Sockets;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;

namespace EtcdHa.Core.Transport.Ssh.Jump;

/// <summary>
/// Carries one SSH connection through jump hosts or a ProxyCommand, which provide a stream to the target host. SSH.NET connects to that
/// stream through a proxy on the workstation's loopback interface.
/// </summary>
internal sealed class SshRoute : IAsyncDisposable
{
    // How long the remaining bytes are forwarded after one end has closed.
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(1);

    private readonly ISshTransport? _hop;
    private readonly Stream _host;
    private readonly Task _carrying;

    /// <summary>Starts the relay.</summary>
    /// <param name="hop">The connection to the last jump host; null for a ProxyCommand. Disposing of the route releases it.</param>
    public SshRoute(ISshTransport? hop, Stream host)
    {
        _hop = hop;
        _host = host;
        _carrying = RelayAsync();
    }

    public LoopbackProxy Proxy { get; } = new();

    /// <summary>Null behind a jump host.</summary>
    public ProxyCommandStream? Command => _host as ProxyCommandStream;

    public static ConnectionInfo Connect(ResolvedSshTarget target, SshRoute? route, params AuthenticationMethod[] authentication)
    {
        string host = target.HostName;
        int port = target.Port;
        string user = target.UserName;
        ConnectionInfo connection = route?.Proxy is { } proxy
            ? new(host, port, user, ProxyTypes.Http, "127.0.0.1", proxy.Port, LoopbackProxy.UserName, proxy.Password, authentication)
            : new(host, port, user, authentication);
        connection.Timeout = target.ConnectTimeout;
        connection.RetryAttempts = 1;
        return connection;
    }

    /// <summary>Never throws.</summary>
    public async ValueTask DisposeAsync()
    {
        Proxy.Dispose();
        await _host.DisposeAsync();
        await _carrying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_hop is not null)
        {
            await _hop.DisposeAsync();
        }
    }

    // Relays bytes in both directions until one side closes, then closes both sides.
    private async Task RelayAsync()
    {
        using NetworkStream client = new(await Proxy.WaitForClientAsync(), ownsSocket: true);

        // A dedicated thread, because a write to the channel blocks while its flow-control window is full.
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
