using System.Collections.Concurrent;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>
/// One client for each host, which writes a new key three times a second. The second cluster has its own CA and rejects them.
/// </summary>
internal sealed class Clients : IDisposable
{
    public const string Prefix = "/sequence/";

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private readonly List<Write> _writes = [];
    private readonly HashSet<LabHost> _down = [];
    private readonly Task[] _loops;
    private Write? _newest;
    private int _count;

    public Clients(string staging)
    {
        var identities = new ClientIdentities(staging);
        _loops = [.. LabEnvironment.AllHosts().Select(host => Task.Run(() => WriteAsync(host, identities)))];
    }

    public IReadOnlyList<Write> Acknowledged
    {
        get
        {
            lock (_lock)
            {
                return [.. _writes];
            }
        }
    }

    /// <summary>Describes the first write that got a lower revision than a write that was acknowledged before it started.</summary>
    public string? RevisionDecrease { get; set; }

    /// <summary>The sets of hosts whose client port was closed or unreachable at the same moment.</summary>
    public ConcurrentQueue<LabHost[]> Outages { get; } = [];

    /// <summary>The first node of kubeadm, from its wipe until it serves the cluster's data again; otherwise null. That node starts an
    /// empty cluster of its own, so the writes through it are not recorded.</summary>
    public LabHost? WipedFirstNode { get; set; }

    public void Dispose()
    {
        _stop.Cancel();
        Task.WaitAll(_loops);
        _stop.Dispose();
    }

    private async Task WriteAsync(LabHost host, ClientIdentities identities)
    {
        using var endpoint = new WatchedEndpoint(host, identities);
        while (!_stop.IsCancellationRequested)
        {
            string key = Prefix + Interlocked.Increment(ref _count);
            Write? earlier = _newest;
            bool isMember = host != WipedFirstNode;
            (string? error, ulong clusterId, long revision) = await endpoint.PutAsync(key, TimeSpan.FromSeconds(1), _stop.Token);
            lock (_lock)
            {
                if (error is null && isMember && host != WipedFirstNode)
                {
                    Record(new(key, host, clusterId, revision), earlier);
                }

                if (error is not ("Connection refused" or "No route to host"))
                {
                    _down.Remove(host);
                }
                else if (_down.Add(host))
                {
                    Outages.Enqueue([.. _down]);
                }
            }

            await Task.Delay(333, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Record(Write write, Write? earlier)
    {
        _writes.Add(write);
        if (write.Revision <= earlier?.Revision)
        {
            RevisionDecrease ??= $"{write} was written after {earlier}";
        }

        if (_newest is null || write.Revision > _newest.Revision)
        {
            _newest = write;
        }
    }
}

/// <summary>A write that etcd has acknowledged.</summary>
internal sealed record Write(string Key, LabHost Host, ulong ClusterId, long Revision)
{
    public override string ToString() => $"{Key} (revision {Revision} of cluster {ClusterId:x}, through {Host})";
}
