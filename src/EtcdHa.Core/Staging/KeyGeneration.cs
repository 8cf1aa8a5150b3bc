namespace EtcdHa.Core.Staging;

/// <summary>Waits for keys that are generated on the thread pool, and disposes of unused keys.</summary>
internal static class KeyGeneration
{
    // If one task fails, the results of the other tasks must be disposed of, because they hold private keys.
    public static async Task<T[]> AllOrNone<T>(IEnumerable<Task<T>> making)
        where T : IDisposable
    {
        Task<T>[] tasks = [.. making];
        try
        {
            return await Task.WhenAll(tasks).ConfigureAwait(false);
        }
        catch
        {
            foreach (Task<T> task in tasks.Where(t => t.IsCompletedSuccessfully))
            {
                (await task.ConfigureAwait(false)).Dispose();
            }

            throw;
        }
    }

    // Key generation cannot be interrupted. On cancellation, return immediately and dispose of the keys when they are ready.
    public static async Task<T[]> OrDispose<T>(this Task<T[]> making, CancellationToken cancellationToken)
        where T : IDisposable
    {
        try
        {
            return await making.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            _ = making.ContinueWith(
                m => DisposeAll(m.Result), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
            throw;
        }
    }

    public static void DisposeAll<T>(T[] made)
        where T : IDisposable => Array.ForEach(made, m => m.Dispose());
}
