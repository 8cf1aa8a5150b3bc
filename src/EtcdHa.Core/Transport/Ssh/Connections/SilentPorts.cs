using System.Collections.Concurrent;
using System.Net.Sockets;

namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>
/// The ports for which one command has waited in vain. Later callers get the same error at once. Each port is probed in the background
/// until it answers or the command ends, so the error is never older than one probe.
/// </summary>
internal sealed class SilentPorts : IDisposable
{
    /// <summary>Long enough for TCP to send its first packet twice.</summary>
    public static readonly TimeSpan ProbeTime = TimeSpan.FromSeconds(1.5);

    private readonly ConcurrentDictionary<string, Entry> _silent = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _returned = new(StringComparer.Ordinal);

    // Never disposed of, because the probes may still read its token. It has no timer or wait handle to leak.
    private readonly CancellationTokenSource _closing = new();
    private int _returns;

    /// <summary>Returns true if the port has answered.</summary>
    public delegate Task<bool> Probe(CancellationToken cancellationToken);

    /// <summary>How often a silent port has answered again.</summary>
    public int Returns => Volatile.Read(ref _returns);

    /// <summary>Returns null unless the port is silent.</summary>
    public Exception? ErrorOf(string port) => _silent.GetValueOrDefault(port)?.Error;

    /// <summary>Does nothing if the port is already known to be silent.</summary>
    /// <param name="probeTime">The time that a probe needs, which is also the least time between two probes. The default is
    /// <see cref="ProbeTime"/>.</param>
    public void Add(string port, Exception error, Probe probe, TimeSpan? probeTime = null)
    {
        var entry = new Entry(port, error, probe, probeTime ?? ProbeTime);
        if (_silent.TryAdd(port, entry))
        {
            _ = WatchAsync(entry);
        }
    }

    /// <summary>Returns true once after a silent port has answered again.</summary>
    public bool TakeReturn(string port) => _returned.TryRemove(port, out _);

    /// <summary>Runs a probe until the command ends, but waits only for <see cref="ProbeTime"/>.</summary>
    public Task<bool> AnswersAsync(Probe probe, CancellationToken cancellationToken)
        => WithinProbeTimeAsync(probe(_closing.Token), ProbeTime, cancellationToken);

    /// <summary>Probes all silent ports now. Call it where a decision must not rest on anything that was observed earlier.</summary>
    public Task ProbeAgainAsync(CancellationToken cancellationToken)
        => Task.WhenAll(_silent.Values.Select(entry => WithinProbeTimeAsync(ProbeAsync(entry), entry.ProbeTime, cancellationToken)));

    public void Dispose() => _closing.Cancel();

    /// <summary>Opens a TCP connection within <see cref="ProbeTime"/>. A refusal is an answer too.</summary>
    /// <param name="connected">What else must succeed; null for nothing.</param>
    public static async Task<bool> ConnectsAsync(string host, int port, Func<Stream, Task>? connected, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ProbeTime);
        try
        {
            using TcpClient client = new();
            await client.ConnectAsync(host, port, limit.Token);
            if (connected is not null)
            {
                await connected(client.GetStream());
            }

            return true;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }

    private static async Task<bool> WithinProbeTimeAsync(Task<bool> probe, TimeSpan time, CancellationToken cancellationToken)
    {
        await ((Task)probe.WaitAsync(time, cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return probe is { IsCompletedSuccessfully: true, Result: true };
    }

    private async Task WatchAsync(Entry entry)
    {
        while (!_closing.IsCancellationRequested && ReferenceEquals(_silent.GetValueOrDefault(entry.Port), entry))
        {
            await Task.WhenAll(ProbeAsync(entry), Task.Delay(entry.ProbeTime, _closing.Token))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> ProbeAsync(Entry entry)
    {
        if (!await entry.Probe(_closing.Token))
        {
            return false;
        }

        if (_silent.TryRemove(new(entry.Port, entry)))
        {
            _returned[entry.Port] = true;
            Interlocked.Increment(ref _returns);
        }

        return true;
    }

    private sealed record Entry(string Port, Exception Error, Probe Probe, TimeSpan ProbeTime);
}
