using System.Net;
using System.Net.Sockets;
using System.Text;
using EtcdHa.Core.Transport.Ssh.Jump;

namespace EtcdHa.Core.Tests.Transport.Ssh.Jump;

/// <summary>The loopback proxy accepts exactly one authenticated connection.</summary>
public sealed class LoopbackProxyTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_client_with_the_secret_is_accepted_and_then_the_port_closes()
    {
        using LoopbackProxy proxy = new();
        Task<Socket> admitted = proxy.WaitForClientAsync();
        string secret = Convert.ToBase64String(Encoding.ASCII.GetBytes($"{LoopbackProxy.UserName}:{proxy.Password}"));
        using Socket silent = await ConnectAsync(proxy);

        Assert.Equal("", await SendAsync(proxy, "SSH-2.0-OpenSSH_9.2\r\n\r\n"));
        Assert.Equal("", await SendAsync(proxy, "CONNECT etcd-0:22 HTTP/1.0\r\n\r\n"));
        Assert.Equal("", await SendAsync(proxy, $"CONNECT etcd-0:22 HTTP/1.0\r\nProxy-Authorization: Basic {secret[..^4]}AAA=\r\n\r\n"));
        Assert.Equal("", await SendAsync(proxy, new string('x', 5000)));
        Assert.False(admitted.IsCompleted);

        using Socket owner = await ConnectAsync(proxy);
        await owner.SendAsync(Encoding.ASCII.GetBytes("CONNECT etcd-0:22 HTTP/1.0\r\n"), Token);
        await owner.SendAsync(Encoding.ASCII.GetBytes($"Proxy-Authorization: Basic {secret}\r\n\r\n"), Token);
        using Socket inside = await admitted.WaitAsync(Token);

        Assert.Equal(owner.LocalEndPoint, inside.RemoteEndPoint);
        Assert.Equal("HTTP/1.0 200 OK\r\n\r\n", await ReadAsync(owner, 19));
        await Assert.ThrowsAsync<SocketException>(() => ConnectAsync(proxy));
    }

    [Fact]
    public async Task A_disposed_proxy_accepts_no_client()
    {
        LoopbackProxy proxy = new();
        Task<Socket> admitted = proxy.WaitForClientAsync();

        proxy.Dispose();
        proxy.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => admitted);
        await Assert.ThrowsAsync<SocketException>(() => ConnectAsync(proxy));
    }

    private static async Task<Socket> ConnectAsync(LoopbackProxy proxy)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, proxy.Port), Token);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task<string> SendAsync(LoopbackProxy proxy, string text)
    {
        using Socket socket = await ConnectAsync(proxy);
        await socket.SendAsync(Encoding.ASCII.GetBytes(text), Token);
        try
        {
            return await ReadAsync(socket, 1);
        }
        catch (SocketException)
        {
            // The proxy closed the socket with unread data, which resets the connection.
            return "";
        }
    }

    private static async Task<string> ReadAsync(Socket socket, int length)
    {
        byte[] buffer = new byte[length];
        int read = 0;
        while (read < length)
        {
            int received = await socket.ReceiveAsync(buffer.AsMemory(read), Token);
            if (received == 0)
            {
                break;
            }

            read += received;
        }

        return Encoding.ASCII.GetString(buffer, 0, read);
    }
}
