using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace EtcdHa.Benchmarks.Scenarios;

/// <summary>
/// A proxy to a host's sshd that adds latency in both directions without limiting throughput. It uses its own threads, because timers are
/// too coarse.
/// </summary>
internal sealed class DelayingProxy : IDisposable
{
    /// <summary>This machine's address in the lab's network, which the hosts can reach too.</summary>
    public const string Address = "10.0.0.1";

    private readonly TcpListener _listener = new(IPAddress.Parse(Address), 0);
    private readonly TimeSpan _roundTrip;

    public DelayingProxy(string host, TimeSpan roundTrip)
    {
        _roundTrip = roundTrip;
        _listener.Start();
        _ = AcceptAsync(host);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    private static Task OnThread(Action work)
        => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    // Ends when the listener is disposed.
    private async Task AcceptAsync(string host)
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptSocketAsync(), host);
        }
    }

    private async Task ServeAsync(Socket accepted, string host)
    {
        using Socket client = accepted, server = new(SocketType.Stream, ProtocolType.Tcp);
        server.NoDelay = true;
        client.NoDelay = true;

        // Simulates the latency of the TCP handshake.
        await Task.Delay(_roundTrip);
        await server.ConnectAsync(host, 22);
        await Task.WhenAny(CarryAsync(client, server), CarryAsync(server, client));
    }

    private Task CarryAsync(Socket from, Socket to)
    {
        BlockingCollection<(long Came, byte[] Bytes)> path = [];
        _ = OnThread(() =>
        {
            byte[] buffer = new byte[1 << 16];
            while (from.Receive(buffer) is > 0 and int count)
            {
                path.Add((Stopwatch.GetTimestamp(), buffer[..count]));
            }
        }).ContinueWith(_ => path.CompleteAdding(), TaskScheduler.Default);
        return OnThread(() =>
        {
            foreach ((long came, byte[] bytes) in path.GetConsumingEnumerable())
            {
                Thread.Sleep((int)Math.Max(0, Math.Round((_roundTrip / 2 - Stopwatch.GetElapsedTime(came)).TotalMilliseconds)));
                to.Send(bytes);
            }
        });
    }
}
