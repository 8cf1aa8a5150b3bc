using System.Collections.Concurrent;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Generates private keys in the background while a command waits, because an RSA key takes seconds. Each key is kept in memory and handed
/// out once. Disposing of the pool disposes of the unused keys.
/// </summary>
internal sealed class KeyPool : IDisposable
{
    private readonly ConcurrentQueue<Lazy<PrivateKey>> _keys;
    private readonly EtcdKeyAlgorithm _algorithm;
    private readonly Task _generating;
    private volatile bool _isClosed;

    public KeyPool(EtcdKeyAlgorithm algorithm, int count)
    {
        _algorithm = algorithm;
        _keys = new(Enumerable.Range(0, count).Select(_ => new Lazy<PrivateKey>(() => PrivateKey.Generate(algorithm))));

        // Use a dedicated thread, because the SSH connections need the thread pool.
        Lazy<PrivateKey>[] all = [.. _keys];
        _generating = Task.Factory.StartNew(
            () => Generate(all), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Generates a key if the pool has none for the algorithm. The caller must dispose of the key.</summary>
    public PrivateKey Take(EtcdKeyAlgorithm algorithm)
        => algorithm == _algorithm && _keys.TryDequeue(out Lazy<PrivateKey>? key) ? key.Value : PrivateKey.Generate(algorithm);

    // Dispose does not wait for a private key that is still being generated, because the generation is slow and cannot be interrupted.
    public void Dispose()
    {
        _isClosed = true;
        _ = _generating.ContinueWith(_ => DisposeUnusedKeys(), TaskScheduler.Default);
    }

    private void Generate(Lazy<PrivateKey>[] keys)
    {
        foreach (Lazy<PrivateKey> key in keys)
        {
            if (_isClosed)
            {
                return;
            }

            _ = key.Value;
        }
    }

    private void DisposeUnusedKeys()
    {
        while (_keys.TryDequeue(out Lazy<PrivateKey>? key) && key.IsValueCreated)
        {
            key.Value.Dispose();
        }
    }
}
