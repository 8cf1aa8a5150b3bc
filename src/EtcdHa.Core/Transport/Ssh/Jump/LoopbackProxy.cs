using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace EtcdHa.Core.Transport.Ssh.Jump;

/// <summary>
/// A password-protected HTTP CONNECT proxy (RFC 9110, 9.3.6) on a loopback port that accepts a single connection. SSH.NET can connect only
/// to TCP ports, so this proxy lets it use a forwarded stream. The password keeps other local users from taking the connection.
/// </summary>
internal sealed class LoopbackProxy : IDisposable
{
    public const string UserName = "etcdha";
    private const int MaximumRequest = 1024;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly byte[] RequestEnd = "\r\n\r\n"u8.ToArray();
    private static readonly byte[] OkResponse = "HTTP/1.0 200 OK\r\n\r\n"u8.ToArray();

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly TaskCompletionSource<Socket> _admitted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LoopbackProxy()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        Port = ((IPEndPoint)_listener.LocalEndPoint!).Port;
        _ = AcceptAsync();
    }

    public int Port { get; }

    /// <summary>Random for each proxy, and valid for one connection.</summary>
    public string Password { get; } = Convert.ToHexString(RandomNumberGenerator.GetBytes(16));

    /// <summary>Waits for a client with the correct password. The proxy then stops listening.</summary>
    /// <exception cref="ObjectDisposedException">The proxy was disposed of before a client connected.</exception>
    public Task<Socket> WaitForClientAsync() => _admitted.Task;

    /// <summary>A connection that was already accepted stays open.</summary>
    public void Dispose()
    {
        CloseListener();
        _admitted.TrySetException(new ObjectDisposedException(nameof(LoopbackProxy)));
        _ = _admitted.Task.Exception;
    }

    private void CloseListener()
    {
        try
        {
            // A child process that is just starting briefly holds a copy of the socket. Without the shutdown, that copy keeps the port
            // open.
            _listener.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Some systems cannot shut down a listening socket, and it may already be closed.
        }

        _listener.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (!_admitted.Task.IsCompleted)
            {
                _ = AuthenticateAsync(await _listener.AcceptAsync());
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The listener was closed, because a client has authenticated or the proxy was disposed of.
        }
    }

    private async Task AuthenticateAsync(Socket socket)
    {
        try
        {
            using CancellationTokenSource limit = new(RequestTimeout);
            socket.NoDelay = true;
            if (IsSecretSent(await ReadRequestAsync(socket, limit.Token)))
            {
                CloseListener();
                await socket.SendAsync(OkResponse, SocketFlags.None, limit.Token);
                if (_admitted.TrySetResult(socket))
                {
                    return;
                }
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The client disconnected or timed out before it authenticated.
        }

        socket.Dispose();
    }

    private bool IsSecretSent(byte[] request)
    {
        string secret = "Proxy-Authorization: Basic " + Convert.ToBase64String(Encoding.ASCII.GetBytes($"{UserName}:{Password}"));
        byte[] expected = Encoding.ASCII.GetBytes(secret);
        return Encoding.ASCII.GetString(request).Split("\r\n")
            .Any(line => CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(line), expected));
    }

    // The client sends no tunnel data before the proxy's response, so this cannot read past the end of the request.
    private static async Task<byte[]> ReadRequestAsync(Socket socket, CancellationToken cancellationToken)
    {
        byte[] request = new byte[MaximumRequest];
        int length = 0;
        while (length < request.Length && !request.AsSpan(0, length).EndsWith(RequestEnd))
        {
            int read = await socket.ReceiveAsync(request.AsMemory(length), SocketFlags.None, cancellationToken);
            if (read == 0)
            {
                return [];
            }

            length += read;
        }

        return request[..length];
    }
}
