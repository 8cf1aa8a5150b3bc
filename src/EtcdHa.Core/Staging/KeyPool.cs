using System.Collections.Concurrent;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Generates private keys in memory while a command waits for the hosts or the operator, because an RSA key takes seconds. Each key is
/// handed out once. Unused keys are disposed of with the pool.
/// </summary>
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

        // Generate the keys one after another on a dedicated thread, so that the thread pool stays free for the SSH connections.
        Lazy<PrivateKey>[] all = [.. _keys];
        _making = Task.Factory.StartNew(
            () => Array.ForEach(all, key => _ = _isClosed ? null : key.Value),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Returns a key that the caller then owns. Generates a key if the pool has none of that algorithm.</summary>
    public PrivateKey Take(EtcdKeyAlgorithm algorithm)
        => algorithm == _algorithm && _keys.TryDequeue(out Lazy<PrivateKey>? key) ? key.Value : PrivateKey.Generate(algorithm);

    // Dispose does not wait for a private key that is still being generated, because the generation is slow and cannot be interrupted.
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
