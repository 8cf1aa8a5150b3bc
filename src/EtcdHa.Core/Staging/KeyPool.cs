using System.Collections.Concurrent;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>Private keys that are made in memory before they are needed, while hosts and operator are waited for: those of RSA take
/// seconds. Each is given out once; what nobody took goes with the stock.</summary>
internal sealed class KeyPool : IDisposable
{
    private readonly ConcurrentQueue<Lazy<PrivateKey>> _keys;
    private readonly EtcdKeyAlgorithm _algorithm;
    private readonly Task _making;
    private volatile bool _isClosed;

    public KeyPool(EtcdKeyAlgorithm algorithm, int count)
    {
        _algorithm = algorithm;
        _keys = new(Enumerable.Range(0, count).Select(_ => new Lazy<PrivateKey>(() => PrivateKey.Generate(algorithm))));

        // One after the other, off the pool that the connections need.
        Lazy<PrivateKey>[] all = [.. _keys];
        _making = Task.Factory.StartNew(
            () => Array.ForEach(all, key => _ = _isClosed ? null : key.Value),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>A key that is the caller's from now on; made now where the stock has none.</summary>
    public PrivateKey Take(EtcdKeyAlgorithm algorithm)
        => algorithm == _algorithm && _keys.TryDequeue(out Lazy<PrivateKey>? key) ? key.Value : PrivateKey.Generate(algorithm);

    // A key being made cannot be stopped, and is not waited for.
    public void Dispose()
    {
        _isClosed = true;
        _ = _making.ContinueWith(
            _ =>
            {
                while (_keys.TryDequeue(out Lazy<PrivateKey>? key) && key.IsValueCreated)
                {
                    key.Value.Dispose();
                }
            },
            TaskScheduler.Default);
    }
}
