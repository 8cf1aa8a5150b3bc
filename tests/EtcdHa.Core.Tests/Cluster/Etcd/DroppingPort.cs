using System.Net;
using System.Net.Sockets;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>A loopback port that drops packets like a dead host, because its queue of connections is full.</summary>
internal sealed class DroppingPort : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly TcpClient _queued = new();

    public DroppingPort()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen(0);
        _queued.Connect(IPAddress.Loopback, Port);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    /// <summary>From now on, the kernel accepts connections.</summary>
    public void Open() => _listener.Listen(64);

    public void Dispose()
    {
        _queued.Dispose();
        _listener.Dispose();
    }
}
